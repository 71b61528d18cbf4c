import { DeliberdError } from "../../../sdk/typescript/src/errors.js";

/** A refusal by a node, or a failure to reach one. `code` is stable, and `fix` says what to do next. */
export class ApiError extends DeliberdError {
  constructor(
    code: string,
    message: string,
    fix = "",
    details: Record<string, unknown> = {},
    /** The node could not serve the request now. It may succeed later, or at another node. */
    readonly transient = false,
  ) {
    super(code, message, fix, details);
  }
}

export const codeOf = (error: unknown) => (error instanceof DeliberdError ? error.code : "");

/** The fields of a refusal as a node sends it outside JSON-RPC. */
export interface Refusal {
  code: string;
  message: string;
  fix?: string;
  data?: Record<string, unknown>;
}

export const unreachable = (origin: string) =>
  new ApiError("unreachable", `the node at ${origin} does not respond`, "check the network, and that a node is running", {}, true);

const tryAgain = "try again without reloading the page; it cannot count twice";

export const unknownOutcome = (message: string, fix = tryAgain) => Object.assign(new ApiError("outcome_unknown", message, fix), { outcomeUnknown: true });

/** Reads the error of a response whose status is not 200. */
export async function httpError(response: Response): Promise<ApiError> {
  const { error } = Object(await response.json().catch(() => undefined)) as { error?: Refusal };
  const transient = response.status >= 500;
  if (typeof error?.code !== "string") return new ApiError("bad_response", `the node responded with HTTP status ${response.status}`, "try again", {}, transient);
  return new ApiError(error.code, error.message, error.fix, error.data, transient);
}
