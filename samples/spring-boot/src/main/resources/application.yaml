lynse:
  url: http://localhost:7637
  api-key: unused # A server without keys accepts any text.

server:
  address: 127.0.0.1 # This application has no authentication.

spring:
  application:
    name: document-search
  mvc:
    problemdetails:
      enabled: true
  ai:
    vectorstore:
      qdrant:
        host: localhost
        port: 6334
        api-key: ${lynse.api-key}
        collection-name: documents
        initialize-schema: true
    embedding:
      transformer:
        cache:
          directory: ${user.home}/.cache/document-search # Without it, every start downloads the model.
        onnx:
          model-uri: https://huggingface.co/Xenova/all-MiniLM-L6-v2/resolve/main/onnx/model.onnx
        tokenizer:
          uri: https://huggingface.co/Xenova/all-MiniLM-L6-v2/resolve/main/tokenizer.json
          options:
            padding: true
            truncation: true
            maxLength: 256
