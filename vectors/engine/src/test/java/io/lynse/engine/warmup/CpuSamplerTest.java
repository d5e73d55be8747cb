package io.lynse.engine.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.warmup.CpuSampler.Load;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

class CpuSamplerTest {

    @Test
    void neitherTheFirstCallNorASecondCallerSeesABusyMachineAsIdle() {
        var idle = new Load(0, 0);
        var busy = new Load(1, 0.3);
        var nanos = new AtomicLong();
        var sampler = new CpuSampler(List.of(idle, busy, idle).iterator()::next, nanos::get);

        assertThat(sampler.latest()).isEqualTo(Load.UNKNOWN);
        nanos.addAndGet(1_000_000_000);
        assertThat(List.of(sampler.latest(), sampler.latest())).containsOnly(busy);
        nanos.addAndGet(1_000_000_000);
        assertThat(sampler.latest()).isEqualTo(idle);
    }
}
