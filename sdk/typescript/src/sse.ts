/** One server-sent event. A heartbeat has only an id. */
export interface Message {
  id?: string;
  event?: string;
  data?: string;
}

/** Reads a stream as the nodes write it: LF line ends, and one data line a message. EventSource cannot send a token. */
export async function* messages(body: ReadableStream<Uint8Array>): AsyncGenerator<Message> {
  const reader = body.getReader();
  const decoder = new TextDecoder();
  let rest = "";
  try {
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      const blocks = (rest + decoder.decode(chunk.value, { stream: true })).split("\n\n");
      rest = blocks.pop() ?? "";
      yield* blocks.map(parse);
      if (rest.length > 64 << 20) return; // no event is that long
    }
  } finally {
    reader.cancel().catch(() => undefined); // the stream may have failed already
  }
}

function parse(block: string): Message {
  const message: Message = {};
  for (const line of block.split("\n")) {
    const [, name, value] = /^(id|event|data): ?(.*)$/s.exec(line) ?? [];
    if (name) message[name as keyof Message] = value;
  }
  return message;
}
