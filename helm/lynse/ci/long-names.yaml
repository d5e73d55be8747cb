# The longest allowed names. The StatefulSet names have 52 characters (unchanged) and 56 characters (shortened).
fullnameOverride: vector-search-for-the-product-catalog-eu
groups:
  - name: warm-data-0
    replicas: 1
  - name: archived-data-0
    replicas: 1
