// The type of `request.answer`. It refuses only what is certainly wrong: a kind, a field or a literal value that does
// not exist. What the compiler knows only as a string or an object is left to the node.
import type { Answer } from "./session.js";
import type * as t from "./types.js";

interface Bodies {
  "agora.vote": t.AgoraVoteParams;
  "agora.veto": t.AgoraVetoParams;
  "agora.evaluate": t.AgoraEvaluateParams;
  "acp.respond": t.AcpRespondParams;
  "acp.escalate": t.AcpEscalateParams;
  "acp.resolve": t.AcpResolveParams;
  "deliberatic.position": t.DeliberaticPositionParams;
  "deliberatic.support": t.DeliberaticSupportParams;
  "deliberatic.challenge": t.DeliberaticChallengeParams;
  "deliberatic.evidence": t.DeliberaticEvidenceParams;
  "deliberatic.relate": t.DeliberaticRelateParams;
  "deliberatic.withdraw": t.DeliberaticWithdrawParams;
  "deliberatic.done": t.DeliberaticDoneParams;
  "deliberatic.decline": t.DeliberaticDeclineParams;
  "deliberatic.resolve": t.DeliberaticResolveParams;
  "deliberatic.confirm": t.DeliberaticConfirmParams;
  "deliberatic.review": t.DeliberaticReviewParams;
}

type Kind = keyof Bodies;

/** The kinds that an answer may have: the one that it names, or else that of its request. */
type KindOf<Request, Named> = [Named] extends [never]
  ? Request extends { kind: infer Asked extends Kind } ? Asked : Kind
  : Named extends Kind ? Named : Kind;

type FieldOf<Wanted> = Wanted extends unknown ? keyof Wanted : never;

type ValueOf<Wanted, Field> = Wanted extends unknown ? (Field extends keyof Wanted ? Wanted[Field] : never) : never;

/** `Given`, with the wanted type in each place where it is certainly wrong. */
type Fitted<Given, Wanted> = unknown extends Wanted | Given ? unknown
  : Given extends Wanted & (string | number | boolean | null) | undefined ? Given
  : Given extends string ? (string extends Given ? (Extract<Wanted, string> extends never ? Wanted : Given) : Wanted)
  : Given extends readonly (infer Item)[] ? readonly Fitted<Item, ValueOf<Extract<Wanted, readonly unknown[]>, number>>[]
  : Given extends object ? FittedObject<Given, Extract<Wanted, object>>
  : Wanted;

/** A wanted type without fields is either no object, or any object. */
type FittedObject<Given, Wanted> = [FieldOf<Wanted>] extends [never] ? Wanted : FittedFields<Given, Wanted>;

type FittedFields<Given, Wanted> = {
  [Field in keyof Given]: string extends Field ? unknown
    : Field extends FieldOf<Wanted> ? Fitted<Given[Field], ValueOf<Wanted, Field>> : undefined;
};

type KnownKind<Named> = string extends Named ? Named : Named extends Kind ? Named : Kind;

export interface Answering {
  /** For a body whose type is a type parameter, which the next form cannot take apart. It also gives completions. */
  <Request, Named extends string = never>(
    this: Request,
    body?: Partial<Bodies[KindOf<Request, Named>]>,
    kind?: Named & KnownKind<Named>,
  ): Promise<Answer | undefined>;
  <Request, const Body extends object, Named extends string = never>(
    this: Request,
    body?: Body & FittedFields<Body, Bodies[KindOf<Request, Named>]>,
    kind?: Named & KnownKind<Named>,
  ): Promise<Answer | undefined>;
}
