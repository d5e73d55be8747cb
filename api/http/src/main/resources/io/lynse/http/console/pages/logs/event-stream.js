// Reads `text/event-stream` from a fetch response. EventSource cannot send the API key.

/**
 * Calls a function for each message until the stream ends.
 * @param {Response} response
 * @param {(name: string, data: string) => void} onMessage
 * @returns {Promise<void>}
 */
export async function readEventStream(response, onMessage) {
  if (!response.body) return;
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let partialLine = '';
  let name = '';
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const lines = (partialLine + chunk.value).split('\n');
    partialLine = lines.pop() ?? '';
    for (const line of lines) {
      if (line.startsWith('event:')) name = line.slice('event:'.length).trim();
      // The log API writes the JSON of a message on one line.
      else if (line.startsWith('data:')) onMessage(name, line.slice('data:'.length));
    }
  }
}
