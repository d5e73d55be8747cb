package com.example.search;

import jakarta.validation.Valid;
import jakarta.validation.constraints.NotBlank;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.ai.document.Document;
import org.springframework.ai.vectorstore.SearchRequest;
import org.springframework.ai.vectorstore.VectorStore;
import org.springframework.ai.vectorstore.filter.Filter;
import org.springframework.ai.vectorstore.filter.FilterExpressionBuilder;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

import java.util.List;
import java.util.Map;

/** Stores, searches and deletes documents. Each document has a topic, which filters can select. */
@RestController
@RequestMapping("/documents")
class DocumentController {

    record NewDocument(@NotBlank String topic, @NotBlank String text) {}

    record Hit(@Nullable String text, @Nullable Double score) {}

    private static final Logger log = LoggerFactory.getLogger(DocumentController.class);
    private static final String TOPIC = "topic";

    private final VectorStore store;

    DocumentController(VectorStore store) {
        this.store = store;
    }

    @PostMapping
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void add(@RequestBody @Valid NewDocument document) {
        store.add(List.of(new Document(document.text(), Map.of(TOPIC, document.topic()))));
        log.atInfo().addKeyValue(TOPIC, document.topic()).log("stored a document");
    }

    @GetMapping
    List<Hit> search(@RequestParam @NotBlank String query, @RequestParam @Nullable String topic) {
        SearchRequest.Builder request = SearchRequest.builder().query(query).topK(3);
        if (topic != null) request.filterExpression(hasTopic(topic));
        return store.similaritySearch(request.build()).stream()
                .map(document -> new Hit(document.getText(), document.getScore()))
                .toList();
    }

    @DeleteMapping
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void delete(@RequestParam @NotBlank String topic) {
        store.delete(hasTopic(topic));
        log.atInfo().addKeyValue(TOPIC, topic).log("deleted the documents of a topic");
    }

    /** Builds the filter as an object, because a concatenated string would allow injection. */
    private static Filter.Expression hasTopic(String topic) {
        return new FilterExpressionBuilder().eq(TOPIC, topic).build();
    }
}
