package io.lynse.engine.search;

/** One query of a pass over some vectors, with the rows that its own view and filter accept. */
record PartScan(SearchedPart part, QueryScan scan, boolean isApproximate) {

    PartScan fork() {
        return new PartScan(part, scan.fork(), isApproximate);
    }
}
