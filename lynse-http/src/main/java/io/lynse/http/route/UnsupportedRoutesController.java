package io.lynse.http.route;

import io.lynse.error.LynseError;
import io.lynse.http.error.HttpErrors;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;

import java.io.IOException;

/**
 * The documented routes whose feature is not implemented yet. Each returns a 400 that names the
 * feature.
 */
@Controller
final class UnsupportedRoutesController {

    @PostMapping({"/bm25_search", "/text_search"})
    void text(HttpServletRequest request, HttpServletResponse response) throws IOException {
        reject(request, response, "text search");
    }

    @PostMapping({"/sparse_search", "/add_sparse_vectors"})
    void sparse(HttpServletRequest request, HttpServletResponse response) throws IOException {
        reject(request, response, "sparse vectors");
    }

    @PostMapping("/hybrid_search")
    void hybrid(HttpServletRequest request, HttpServletResponse response) throws IOException {
        reject(request, response, "hybrid search");
    }

    @PostMapping({
        "/create_vector_field",
        "/add_named_vectors",
        "/build_vector_field_index",
        "/remove_vector_field_index"
    })
    void vectorFields(HttpServletRequest request, HttpServletResponse response) throws IOException {
        reject(request, response, "named vector fields");
    }

    @PostMapping({"/write_blob", "/delete_blob"})
    void writeBlob(HttpServletRequest request, HttpServletResponse response) throws IOException {
        reject(request, response, "blobs");
    }

    @GetMapping("/read_blob")
    void readBlob(HttpServletRequest request, HttpServletResponse response) throws IOException {
        reject(request, response, "blobs");
    }

    private static void reject(
            HttpServletRequest request, HttpServletResponse response, String feature)
            throws IOException {
        HttpErrors.error(request, response, new LynseError.Unsupported(feature));
    }
}
