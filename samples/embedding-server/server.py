"""Serves an ONNX sentence embedding model as an OpenAI-compatible /v1/embeddings endpoint on loopback."""

import argparse
import json
import os
import sys
import threading
from functools import partial
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

os.environ["HF_HUB_DISABLE_TELEMETRY"] = "1"
os.environ["ORT_DISABLE_TELEMETRY"] = "1"
# Some package caches set a timeout of decades, which overflows the timer of the download client. A day is enough.
if "HF_HUB_ETAG_TIMEOUT" in os.environ:
    os.environ["HF_HUB_ETAG_TIMEOUT"] = str(min(int(os.environ["HF_HUB_ETAG_TIMEOUT"]), 86_400))

import numpy as np
import onnxruntime
from huggingface_hub import hf_hub_download
from tokenizers import Padding, Tokenizer, Truncation

MAX_TOKENS = 256
MAX_TEXTS = 2048
MAX_BODY_BYTES = 16 * 1024 * 1024


def model_file(source: str, name: str) -> str:
    """Returns the path of a model's file. Downloads the file unless the source is a folder."""
    if not Path(source).is_dir():
        return hf_hub_download(source, name)
    path = Path(source, name)
    if not path.is_file():
        raise FileNotFoundError(f"{path} does not exist")
    return str(path)


class Model:
    """A BERT-style encoder with mean pooling."""

    def __init__(self, source: str) -> None:
        self.name = Path(source).resolve().name
        self.tokenizer = Tokenizer.from_file(model_file(source, "tokenizer.json")).compile()
        onnxruntime.disable_telemetry_events()
        options = onnxruntime.SessionOptions()
        # Spinning threads would take CPU time from a database on the same machine.
        options.add_session_config_entry("session.intra_op.allow_spinning", "0")
        self.session = onnxruntime.InferenceSession(
            model_file(source, "onnx/model.onnx"), options, providers=["CPUExecutionProvider"]
        )
        self.lock = threading.Lock()

    def embed(self, text: str) -> tuple[list[float], int]:
        """Returns the unit vector and the token count. Each text runs alone, so its batch cannot affect its vector."""
        with self.lock:
            encoding = self.tokenizer.encode_batch([text], padding=Padding(), truncation=Truncation(MAX_TOKENS))[0]
            ids = np.array([encoding.ids], dtype=np.int64)
            inputs = {"input_ids": ids, "attention_mask": np.ones_like(ids), "token_type_ids": np.zeros_like(ids)}
            tokens = self.session.run(None, {each.name: inputs[each.name] for each in self.session.get_inputs()})[0][0]
        mean = tokens.mean(axis=0)
        return (mean / np.linalg.norm(mean)).tolist(), ids.size


def read_texts(request: Any, model_name: str) -> list[str]:
    """Returns the texts of a request, or raises ValueError."""
    if not isinstance(request, dict) or "input" not in request:
        raise ValueError("The body must be a JSON object with the key 'input'.")
    if str(request.get("model", model_name)).split("/")[-1] != model_name:
        raise ValueError(f"This server has only the model '{model_name}'.")
    if request.get("encoding_format", "float") != "float" or "dimensions" in request:
        raise ValueError("'encoding_format' must be 'float', and 'dimensions' is not supported.")
    texts = request["input"] if isinstance(request["input"], list) else [request["input"]]
    if not 1 <= len(texts) <= MAX_TEXTS or not all(isinstance(text, str) for text in texts):
        raise ValueError(f"'input' must be a string, or a list of 1 to {MAX_TEXTS} strings.")
    # JSON permits unpaired surrogates, which the tokenizer rejects.
    return [text.encode(errors="replace").decode() for text in texts]


class Handler(BaseHTTPRequestHandler):
    timeout = 60

    def __init__(self, model: Model, *args: Any) -> None:
        self.model = model
        super().__init__(*args)

    def do_POST(self) -> None:
        try:
            length = int(self.headers.get("Content-Length", "0"))
            if not 0 < length <= MAX_BODY_BYTES:
                raise ValueError(f"Content-Length must be from 1 to {MAX_BODY_BYTES}.")
            body = self.rfile.read(length)
            if self.path != "/v1/embeddings":
                self.send_json(404, {"error": {"message": "The only route is POST /v1/embeddings."}})
                return
            texts = read_texts(json.loads(body), self.model.name)
        except (ValueError, RecursionError) as error:
            self.send_json(400, {"error": {"message": f"Invalid request: {error}"}})
            return
        vectors, tokens = zip(*map(self.model.embed, texts))
        data = [{"object": "embedding", "index": i, "embedding": vector} for i, vector in enumerate(vectors)]
        usage = {"prompt_tokens": sum(tokens), "total_tokens": sum(tokens)}
        self.send_json(200, {"object": "list", "model": self.model.name, "data": data, "usage": usage})

    def send_json(self, status: int, response: dict[str, Any]) -> None:
        body = json.dumps(response).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(body)

    def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
        if code != 200:
            super().log_request(code, size)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--model", default="Xenova/all-MiniLM-L6-v2", help="name on Hugging Face, or a folder")
    parser.add_argument("--port", type=int, default=8090, help="port on 127.0.0.1; 0 selects a free one")
    args = parser.parse_args()
    try:
        model = Model(args.model)
    except Exception as error:  # noqa: BLE001 - the three libraries share no narrower exception type
        sys.exit(f"Cannot load the model {args.model}: {error}")
    try:
        server = ThreadingHTTPServer(("127.0.0.1", args.port), partial(Handler, model))
    except (OSError, OverflowError) as error:
        sys.exit(f"Cannot listen on port {args.port}: {error}. Choose another with --port.")
    print(f"LYNSE_EMBEDDINGS_URL=http://127.0.0.1:{server.server_port}/v1/embeddings")
    print(f"LYNSE_EMBEDDINGS_MODEL={model.name}", flush=True)
    try:
        server.serve_forever()
    except KeyboardInterrupt:
        server.server_close()


if __name__ == "__main__":
    main()
