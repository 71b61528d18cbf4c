import type { ReactiveController, ReactiveControllerHost } from "lit";
import { ApiError } from "../api/errors.js";
import { sleep, withFailover, type Attempt } from "../api/nodes.js";
import { messages } from "../../../sdk/typescript/src/sse.js";
import { Turn } from "../api/turn.js";
import { appendMessages, type Message } from "../catalog/index.js";
import { refusal } from "./api.js";
import { patch, type Operation } from "./patch.js";
import type { FeedState } from "./types.js";

/** The members of the AG-UI events that the page uses. */
interface FeedEvent {
  type: string;
  snapshot: FeedState;
  delta: Operation[];
  messageId: string;
  activityType: string;
  content: { messages: Message[] };
  code?: string;
  message: string;
}

/** How many tabs keep a feed open. Each other visible tab reads a snapshot, and what follows it at once, at an interval. */
const openFeeds = 2;
const snapshotTime = 200;
const snapshotEvery = 3000;

/** Follows a viewer's feed at any node. The last state stays while it reconnects. */
export class Feed implements ReactiveController {
  state: FeedState | undefined;
  /** The surfaces that the host has composed, by message id. */
  readonly surfaces = new Map<string, Message[]>();
  /** Why the feed has stopped, until a new snapshot arrives. */
  error: unknown;
  private running: AbortController | undefined;
  private turn = new Turn("feeds", openFeeds, () => this.restart());

  constructor(private host: ReactiveControllerHost, private token: () => string) {
    host.addController(this);
  }

  hostConnected() {
    document.addEventListener("visibilitychange", this.update);
    this.update();
  }

  hostDisconnected() {
    document.removeEventListener("visibilitychange", this.update);
    this.turn.want(false);
    this.running?.abort();
  }

  private update = () => {
    const { held } = this.turn;
    this.turn.want(!document.hidden);
    if (held === this.turn.held) this.restart();
  };

  private restart() {
    this.running?.abort();
    void this.follow((this.running = new AbortController()).signal);
  }

  private async follow(signal: AbortSignal) {
    while (!signal.aborted && (!document.hidden || !this.state)) {
      const brief = new AbortController();
      const onSnapshot = () => this.turn.held || setTimeout(() => brief.abort(), snapshotTime);
      try {
        await withFailover(this.read(onSnapshot), { signal: AbortSignal.any([signal, brief.signal]), patience: 10_000 });
        await sleep(300);
      } catch (error) {
        if (signal.aborted) return;
        if (brief.signal.aborted) {
          await sleep(snapshotEvery);
          continue;
        }
        this.error = error;
        this.host.requestUpdate();
        // A node that lags does not know a new token yet, so even a refusal is tried again.
        await sleep(3000);
      }
    }
  }

  private read = (onSnapshot: () => void): Attempt<void> => async (request) => {
    const response = await request("/v1/feed?log=false", { headers: { Authorization: `Bearer ${this.token()}` } });
    if (!response.ok || !response.body) throw await refusal(response);
    for await (const { data } of messages(response.body)) {
      if (!data) continue;
      const event = JSON.parse(data) as FeedEvent;
      this.take(event);
      if (event.type === "STATE_SNAPSHOT") onSnapshot();
    }
  };

  private take(event: FeedEvent) {
    switch (event.type) {
      case "STATE_SNAPSHOT":
        this.state = event.snapshot;
        this.error = undefined;
        break;
      case "STATE_DELTA":
        this.state = patch(this.state, event.delta);
        break;
      case "ACTIVITY_SNAPSHOT":
        if (event.activityType === "a2ui-surface") this.surfaces.set(event.messageId, appendMessages(this.surfaces.get(event.messageId) ?? [], event.content.messages));
        break;
      case "RUN_ERROR":
        throw new ApiError(event.code ?? "run_error", event.message, "the page reconnects by itself", {}, true);
      default:
        return;
    }
    this.host.requestUpdate();
  }
}
