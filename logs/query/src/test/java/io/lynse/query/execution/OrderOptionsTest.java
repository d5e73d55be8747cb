package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OrderOptionsTest {
    @AutoClose
    private final ExampleRows rows =
            new ExampleRows()
                    .add("id", 1, "k", "a", "n", 10, "ip", "10.0.0.10", "took", "9ms")
                    .add("id", 2, "k", "a", "n", 9, "ip", "::1", "took", "10ms")
                    .add("id", 3, "k", "b", "n", 10, "ip", "10.0.0.9", "took", "slow")
                    .add("id", 4, "n", 1, "ip", "7")
                    .add("id", 5, "k", "a", "n", 10, "ip", "9.0.0.1", "took", "0.5")
                    .add("id", 6, "n", 2);

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    sort 2 -n; 1 3
                    sort - n limit=1; 1
                    sort 0 n; 4 6 2 1 3 5
                    sort n id desc; 5 3 1 2 6 4
                    sort -n, id d; 4 6 2 5 3 1
                    sort by n, id desc; 4 6 2 5 3 1
                    sort n desc, id asc; 1 3 5 2 6 4
                    sort str(n); 4 1 3 5 6 2
                    sort num(took); 5 1 2 3 4 6
                    sort ip(ip); 5 3 1 2 4 6
                    head 6 | sort -ip(ip); 2 1 3 5 4 6
                    eval by=-id, d=1 | sort by, d; 6 5 4 3 2 1
                    dedup 2 k; 1 2 3 4 6
                    dedup k 2; 1 2 3 4 6
                    dedup k keepempty=true; 1 3 4 6
                    dedup keepempty=false k; 1 3
                    dedup k consecutive=true; 1 3 4 5 6
                    dedup k sortby -id; 6 5 3
                    dedup k keepevents=true | where isnull(k); 2 4 5 6
                    top 2 id by sum(n); 1 3
                    head limit=2; 1 2
                    tail limit=2; 5 6
                    head (n > 5); 1 2 3
                    head (n > 5) keeplast=true; 1 2 3 4
                    head (n > 5) limit=2; 1 2
                    head (k != "c") null=true; 1 2 3 4 5 6
                    reverse; 6 5 4 3 2 1
                    reverse | head 2; 6 5
                    reverse | tail 2; 2 1
                    reverse | dedup k; 6 5 3
                    sort n | reverse; 5 3 1 2 6 4
                    head 3 | reverse; 3 2 1
                    """)
    void ordersAndLimitsRows(String commands, String ids) {
        assertThat(rows.run(commands).column("id"))
                .map(String::valueOf)
                .containsExactly(ids.split(" ", -1));
    }

    @Test
    void topCountsCombinationsWithoutNulls() {
        assertThat(rows.text("top k n limit=1 useother=true"))
                .isEqualTo(
                        "{count=2, k=a, n=10, percent=50.0} {count=2, k=OTHER, n=OTHER,"
                                + " percent=50.0}");
        assertThat(rows.text("rare limit=1 k countfield=c percentfield=p"))
                .isEqualTo("{c=1, k=b, p=25.0}");
        assertThat(rows.text("top 1 n by k useother=t otherstr=rest showperc=f"))
                .isEqualTo(
                        "{count=2, k=a, n=10} {count=1, k=a, n=rest} {count=1, k=b, n=10} {count=1,"
                                + " n=1} {count=1, n=rest}");
        assertThat(rows.run("top limit=0 id showcount=f").outcome().columns())
                .containsExactly("id", "percent");
        assertThat(rows.run("top limit=0 id").rows()).hasSize(6);
    }

    @Test
    void refusesContradictoryArguments() {
        rows.assertInvalid(
                "dedup 0 k",
                "dedup k sortby",
                "sort 3",
                "sort 3 n limit=2",
                "head 1 limit=2",
                "top k countfield=k",
                "top k limit=-1",
                "reverse 3");
    }
}
