package io.lynse.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.w3c.dom.Node;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;

/** A module may depend only on modules in its own top-level folder, or in a lower layer. */
class ModuleLayersTest {

    /** The top-level folders from the bottom up. The folders of one layer are independent. */
    private static final List<List<String>> LAYERS =
            List.of(
                    List.of("lynse-proto"),
                    List.of("core"),
                    List.of("vectors", "logs"),
                    List.of("application"),
                    List.of("api"),
                    List.of("lynse-shard-service", "lynse-coordinator-service"),
                    List.of("lynse-node"),
                    List.of("tools"),
                    List.of("tests"));

    /** Selects the dependencies that a module's main sources can import. */
    private static final String IMPORTABLE =
            "/project/dependencies/dependency[not(scope='test' or scope='runtime')]/artifactId";

    @Test
    void dependenciesPointDown() throws Exception {
        XPath xpath = XPathFactory.newDefaultInstance().newXPath();
        Map<String, Path> modules = new HashMap<>();
        Map<Path, XPathNodes> dependencies = new HashMap<>();
        for (Path folder : Repository.modules()) {
            Document pom =
                    DocumentBuilderFactory.newDefaultInstance()
                            .newDocumentBuilder()
                            .parse(folder.resolve("pom.xml").toFile());
            Path module = Repository.root().relativize(folder);
            modules.put(xpath.evaluate("/project/artifactId", pom), module);
            dependencies.put(module, xpath.evaluateExpression(IMPORTABLE, pom, XPathNodes.class));
        }

        var allowed = new ArrayList<String>();
        var forbidden = new ArrayList<String>();
        dependencies.forEach((module, artifacts) -> {
            for (Node artifact : artifacts) {
                Path used = modules.get(artifact.getTextContent());
                if (used != null)
                    (mayUse(module, used) ? allowed : forbidden).add(module + " uses " + used);
            }
        });

        assertThat(forbidden).isEmpty();
        assertThat(allowed).contains("core/model uses lynse-proto");
    }

    private static boolean mayUse(Path module, Path used) {
        return module.getName(0).equals(used.getName(0)) || layerOf(used) < layerOf(module);
    }

    private static int layerOf(Path module) {
        for (int layer = 0; layer < LAYERS.size(); layer++) {
            if (LAYERS.get(layer).contains(module.getName(0).toString())) return layer;
        }
        throw new AssertionError(module + " is in no layer");
    }
}
