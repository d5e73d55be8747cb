package io.lynse.http.saved;

import io.lynse.backend.saved.SavedLookupTables;
import io.lynse.backend.saved.SavedObjectStorage;
import io.lynse.backend.saved.SavedObjects;
import io.lynse.http.route.RouteContext;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Registers the routes of saved queries and lookup tables. A service with streams imports it. */
@Configuration(proxyBeanMethods = false)
public class SavedObjectRoutes {

    @Bean
    SavedObjects savedObjects(SavedObjectStorage storage) {
        return new SavedObjects(storage);
    }

    @Bean
    SavedLookupTables lookupTables(SavedObjects objects) {
        return new SavedLookupTables(objects);
    }

    @Bean
    LookupController lookupController(SavedLookupTables tables, RouteContext context) {
        return new LookupController(tables, context.auditing());
    }

    @Bean
    SavedQueryController savedQueryController(SavedObjects objects, RouteContext context) {
        return new SavedQueryController(new SavedQueries(objects, context.auditing()));
    }
}
