// Noticing a connection that has gone silent, as when a NAT has forgotten it.

/** After this, a connection counts as dead. A node sends a heartbeat every 5 s. */
export const silenceMs = 20_000;

/** Calls onSilence if a step of a request takes too long. That should abort the request. */
export async function unlessSilent<T>(step: Promise<T>, onSilence: () => void, ms: number = silenceMs): Promise<T> {
  const timer = setTimeout(onSilence, ms);
  try {
    return await step;
  } finally {
    clearTimeout(timer);
  }
}

/** Limits each wait for the next bytes of a body. Neither a slow download nor a slow reader counts as silence. */
export function watched(body: ReadableStream<Uint8Array>, onSilence: () => void): ReadableStream<Uint8Array> {
  const reader = body.getReader();
  const pull = async (controller: ReadableStreamDefaultController<Uint8Array>) => {
    const chunk = await unlessSilent(reader.read(), onSilence);
    if (chunk.done) controller.close();
    else controller.enqueue(chunk.value);
  };
  return new ReadableStream<Uint8Array>({ pull, cancel: (reason) => reader.cancel(reason) }, { highWaterMark: 0 });
}
