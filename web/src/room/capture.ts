// Turns the microphone's and the camera's input into the formats that the host reads.
import { ApiError } from "../api/errors.js";

const rate = 16_000;
export const maxSeconds = 20;
const maxPixels = 1600;

/** Mono 16-bit PCM. */
function wav(samples: Float32Array): Blob {
  const view = new DataView(new ArrayBuffer(44 + 2 * samples.length));
  for (const [at, tag] of [[0, "RIFF"], [8, "WAVEfmt "], [36, "data"]] as const) [...tag].forEach((char, i) => view.setUint8(at + i, char.charCodeAt(0)));
  for (const [at, value] of [[4, view.byteLength - 8], [16, 16], [24, rate], [28, 2 * rate], [40, 2 * samples.length]] as const) view.setUint32(at, value, true);
  for (const [at, value] of [[20, 1], [22, 1], [32, 2], [34, 16]] as const) view.setUint16(at, value, true);
  samples.forEach((sample, i) => view.setInt16(44 + 2 * i, Math.max(-1, Math.min(1, sample)) * 0x7fff, true));
  return new Blob([view], { type: "audio/wav" });
}

/** The first 20 seconds of any sound that the browser can play, as a WAV file. */
export async function toWav(sound: Blob): Promise<Blob> {
  const decoded = await new OfflineAudioContext(1, 1, rate).decodeAudioData(await sound.arrayBuffer()).catch(() => {
    throw new ApiError("bad_audio", "the browser cannot read this recording", "record it again, or type the words");
  });
  return wav(decoded.getChannelData(0).subarray(0, maxSeconds * rate));
}

/** Records until stop is aborted, or for 20 seconds. */
export async function record(stop: AbortSignal): Promise<Blob> {
  const stream = await Promise.resolve().then(() => navigator.mediaDevices.getUserMedia({ audio: true })).catch(() => {
    throw new ApiError("no_microphone", "the browser gives this page no microphone", "allow it in the browser, which needs HTTPS, or type the words");
  });
  try {
    const recorder = new MediaRecorder(stream);
    const sound = new Promise<Blob>((resolve) => recorder.addEventListener("dataavailable", ({ data }) => resolve(data)));
    recorder.start();
    if (!stop.aborted) await new Promise((resolve) => AbortSignal.any([stop, AbortSignal.timeout(maxSeconds * 1000)]).addEventListener("abort", resolve));
    recorder.stop();
    return await toWav(await sound);
  } finally {
    for (const track of stream.getTracks()) track.stop();
  }
}

/** A smaller JPEG of a picture. It lacks the original's metadata, such as where it was taken. */
export async function toJpeg(picture: Blob): Promise<Blob> {
  const bitmap = await createImageBitmap(picture).catch(() => {
    throw new ApiError("bad_image", "the browser cannot read this file as a picture", "choose a PNG, JPEG or WebP file");
  });
  const scale = Math.min(1, maxPixels / Math.max(bitmap.width, bitmap.height));
  const canvas = new OffscreenCanvas(Math.ceil(bitmap.width * scale), Math.ceil(bitmap.height * scale));
  canvas.getContext("2d")?.drawImage(bitmap, 0, 0, canvas.width, canvas.height);
  return canvas.convertToBlob({ type: "image/jpeg", quality: 0.85 });
}
