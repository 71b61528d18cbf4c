import { random, toBase64 } from "../../../sdk/typescript/src/bytes.js";

/** A tab's claim to a stream. The time 0 withdraws it. */
interface Claim {
  tab: string;
  at: number;
}

const repeatEvery = 2000;
/** A claim that is not repeated for this long is that of a tab that has crashed or is frozen. */
const expiry = 8000;

/**
 * Decides which tabs may keep a stream open, since a browser opens at most six HTTP/1.1 connections to a host for all tabs together.
 * The tabs that were shown or focused last get the places. Web Locks would need a secure context, which a room may lack.
 */
export class Turn {
  held = false;
  private mine: Claim = { tab: toBase64(random(12)), at: 0 };
  private others = new Map<string, Claim & { heard: number }>();
  private channel: BroadcastChannel | undefined;
  private timer = 0;

  /** Tabs that use the same name compete for its places. onChange is called when `held` changes. */
  constructor(
    private name: string,
    private places: number,
    private onChange: () => void,
  ) {}

  /** Starts or stops competing. */
  want(wanted: boolean) {
    if (wanted === (this.channel !== undefined)) return;
    if (wanted) this.join();
    else this.leave();
  }

  private join() {
    this.channel = new BroadcastChannel(`deliberd-turn ${this.name}`);
    this.channel.onmessage = ({ data }: MessageEvent<Claim>) => {
      this.others.set(data.tab, { ...data, heard: performance.now() });
      this.decide();
    };
    this.timer = setInterval(this.announce, repeatEvery);
    addEventListener("focus", this.claim);
    this.claim();
  }

  private leave() {
    clearInterval(this.timer);
    removeEventListener("focus", this.claim);
    this.mine.at = 0;
    this.announce();
    this.channel?.close();
    this.channel = undefined;
    this.others.clear();
  }

  private claim = () => {
    this.mine.at = Date.now();
    this.announce();
  };

  private announce = () => {
    this.channel?.postMessage(this.mine);
    this.decide();
  };

  private decide() {
    for (const [tab, { heard }] of this.others) if (performance.now() - heard > expiry) this.others.delete(tab);
    const { tab, at } = this.mine;
    const ahead = [...this.others.values()].filter((other) => other.at > at || (other.at === at && other.tab > tab));
    const held = at > 0 && ahead.length < this.places;
    if (held === this.held) return;
    this.held = held;
    this.onChange();
  }
}
