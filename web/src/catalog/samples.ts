// Sample data for the gallery. A prop's sample is found by "Component.prop", by its name, by the primitive that shows it, or by its type.
import { layoutOf } from "./compose.js";
import { dayId, dayStart } from "./days.js";
import { layouts } from "./layouts.js";
import type { Definition, Prop, TreeNode } from "./types.js";
import { nameOf } from "./values.js";

const ref = "01JA2B3C4D5E6F7G8H9J0K1M2N";
const n = (value: number) => ({ value, event_ref: ref });
const hours = (from: number) => new Date((Math.floor(Date.now() / 3_600_000) + from) * 3_600_000).toISOString();
const day = (later: number) => dayId(dayStart(new Date(), later));
const at = (later: number, time: string) => new Date(`${day(later)}T${time}`).toISOString();
const labelled = (...labels: string[]) => labels.map((label) => ({ id: label.toLowerCase(), label }));

const people = [{ name: "Mia", state: "live" }, { name: "Omar" }, { name: "نور" }];
const tasks = [
  { id: "hall", title: "Book the hall", start: hours(-3), end: hours(5), status: "done", assignee: "Mia" },
  { id: "food", title: "Order the food", start: hours(5), end: hours(26), status: "open", assignee: "Omar" },
];
const talk = [{ from: "Mia", text: "I can book the hall on Friday." }, { from: "نور", text: "سأحضر الكراسي." }];
const shares = [{ label: "Mia", value: n(45) }, { label: "Omar", value: n(30) }];
const masks = [{ id: "face", label: "Face", x: n(0.05), y: n(0.15), w: n(0.15), h: n(0.6) }];
const place = (label: string, x: number, y: number) => ({ id: label.toLowerCase(), label, x: n(x), y: n(y) });
const corners = (...points: [number, number][]) => points.map(([x, y]) => ({ x: n(x), y: n(y) }));
const plan = (label: string, second: string, time: number, evenness: number) => ({
  plan_id: `${ref.slice(0, -1)}${second[0] === "M" ? 1 : 2}`, revision: "1", label,
  assignments: [{ task: "Book the hall", assignee: "Mia" }, { task: "Order the food", assignee: second }], objectives: { time: n(time), evenness: n(evenness) },
});

const byPrimitive: Record<string, unknown> = {
  list: [{ id: "hall", title: "Book the hall", status: "done", detail: "Friday evening, 40 seats" }, { id: "food", title: "Order the food", status: "open" }],
  table: [{ who: "Mia", sees: "Your offers", status: "agreed" }, { who: "Host", sees: "Free or busy", status: "private" }],
  chips: labelled("Hall", "Food"), bullets: ["No glass bottles", "End by 22:00"], steps: labelled("Gather", "Plan", "Decide"),
  people, crowd: people, thread: talk, bars: shares, tiles: shares, timeline: tasks, board: tasks, graph: labelled("Hall", "Food", "Invitations"),
  diff: [{ label: "Day", before: "Friday", after: "Saturday" }], chart: [18, 19, 21, 20, 24, 23].map(n), amounts: [{ label: "Most hours", value: n(4), unit: "h" }],
  checks: [{ label: "Chairs", done: true }, { label: "Lights" }], slots: [{ label: "Friday", slots: ["18:00", "19:00", { start: "20:00", busy: true }] }],
  form: [{ id: "rating", label: "How did it go?", options: ["Well", "Badly"] }, { id: "note", label: "Anything else?" }],
  map: [place("Hall", 1, 3), place("Bakery", 6, 1), place("Station", 9, 5)],
};

/** Spreads one sample over several names. */
const all = (names: string, value: unknown) => Object.fromEntries(names.split(" ").map((name) => [name, value]));

const byName: Record<string, unknown> = {
  ...all("title goal", "Plan the street fair"), ...all("label ariaLabel primary actionLabel", "Book the hall"), ...all("text what task need subject_label target_label", "Find a hall for 40"),
  ...all("body summary description message script purpose act", "Mia books the hall and Omar orders the food."),
  ...all("agent actor participant assignee owner caller inviter from speaking verified_by Avatar.label", "Mia"), ...all("to", "Omar"),
  ...all("question query", "Can you do Friday?"), ...all("fields pairs", [{ label: "Day", value: "Friday" }, { label: "Guests", value: n(40) }]),
  ...all("options choices tabs", labelled("Friday", "Saturday")), ...all("selected chosen changed acting", "hall"), ...all("ref event_ref evidence hash genesis log run", ref),
  ...all("min", n(0)), ...all("max budget cap", n(60)), ...all("value total", n(42)), ...all("progress share confidence", n(0.6)), ...all("masks", masks), ...all("hidden", ["face"]), ...all("invalidated", ["food"]),
  ...all("disabled busy readOnly range initialRecording", false), ...all("disabledReason error", ""), ...all("current stage", "plan"), ...all("icon name glyph", "check"),
  ...all("lastSeen startedAt arrivedAt firedAt captured_at now", hours(0)), ...all("href link", "https://example.org/hall"), ...all("src poster", "/v1/room/media/sample"),
  ...all("role", "organizer"), ...all("roles", ["Organizer", "Guest"]), ...all("scope", { audience: "coalition" }), ...all("deciders typing mentions", ["Mia", "Omar"]),
  ...all("transcript captions caption", "Shall we meet on Friday?"), ...all("help", "Only you see this."), ...all("placeholder", "Type here"), ...all("before original", "Friday"), ...all("after delivered", "Saturday"),
  consequence: "You book the hall by Friday.", consequenceOfNo: "The host proposes other plans.", yourPart: "Book the hall", acceptLabel: "Accept the plan", unit: "min", currency: "EUR", tz: "Europe/Lisbon",
  action: { label: "Show me", event: { name: "sample.show" } }, answer: "Yes", counts: { tasks: n(6), people: n(3) }, window: { start: hours(2), end: hours(6) }, step: n(1), trailingIcon: "", alt: "The hall from the street",
  markdown: "Bring **chairs** and *lights*.\n- See [the hall](https://example.org/hall)\n- Meet at six", you: place("You", 4, 4), criticalPath: ["food"], deadlines: [{ label: "Doors open", at: hours(30) }],
  routes: [{ label: "Walk", points: corners([1, 3], [4, 4], [9, 5]) }], areas: [{ label: "Market", points: corners([5, 0], [8, 0], [8, 2], [5, 2]) }], "IndoorMap.path": [{ label: "Way in", points: corners([4, 4], [1, 3]) }],
  edges: [{ from: "hall", to: "food" }, { from: "food", to: "invitations" }], accept: ["image/png"], maxBytes: n(2_000_000), maxLength: n(200), marks: ["0", "30", "60"], stepLabels: ["Ask", "Plan", "Sign"], reason: "It costs money.",
  plans: [plan("Fastest", "Mia", 0.9, 0.4), plan("Most even", "Omar", 0.7, 1)], rejected: [{ label: "Omar does both", reason: "It is over the fairness cap." }], answered: n(1), projection: { type: "coalition.offer", from: "Mia" },
  entries: [{ id: "e1", title: "The charter was accepted", by: "Mia, Omar", at: hours(-5), outcome: "decided" }, { id: "e2", title: "Plan 1 was refused", why: "Omar is away.", at: hours(-2), outcome: "refused" }],
  "Table.columns": ["title", "assignee", "status"], "Table.rows": tasks, "Table.selected": ["hall"], "Table.selection": "multiple", "Table.pageSize": n(2), "Table.page": n(1), "Table.total": n(4),
  ...all("List.items Timeline.items Gantt.rows", tasks), "BoardTemplate.columns": labelled("Open", "Done"), "Grid.columns": n(2), "DeviceReading.limits": [n(25)], "StageBar.stages": "Gather, Plan, Decide",
  ...all("ChoicePicker.value RadioGroup.value SegmentedControl.value Tabs.value", "friday"), ...all("CheckBox.value Switch.value Modal.open Sheet.open", true), ...all("TextField.value TextArea.value", "The old school"),
  "DateTimeInput.value": hours(24), "DateTimeInput.min": hours(0), "DateTimeInput.max": hours(99), "DateTimeInput.mode": "datetime", "DateTimeInput.busy": [{ start: hours(3), end: hours(4) }],
  "Form.fields": byPrimitive.form, "Form.conversation": [], "Form.submit_event": "", "Form.submit_label": "Send my answers", "Progress.value": n(1), "Progress.max": n(3), "Progress.unit": "steps", "Skeleton.previous": "",
  "TensionCard.options": [{ option_id: "early", summary: "Start at 17:00", tradeoffs: ["Omar arrives late"] }, { option_id: "late", summary: "Start at 19:00", tradeoffs: ["The hall costs more"] }],
  "CostSplit.items": [{ label: "Hall", who: "Mia", amount: n(120), currency: "EUR" }, { label: "Food", who: "Omar", amount: n(80), currency: "EUR" }], "CostSplit.settlements": ["Omar pays Mia 20 EUR"],
  "SkillCard.name": "Street fairs", "TimeZone.value": "Europe/Lisbon", "SlotPicker.selected": hours(24), "MintedAgentCard.agent": { name: "Oven" }, "RippleBanner.ripple": { summary: "The hall is closed on Friday.", by: "Mia" },
  "Message.state": "failed", "TaskCard.status": "committed", "ConnectionStatus.feed": "reconnecting", "Text.provenance": "model", "Chip.seat": "2", "NumberField.currency": "EUR", "NumberField.unit": "a head",
  ...all("OfferForm.scope Form.scope Message.scope", "coalition"), ...all("cost", "40 EUR"), ...all("OfferCard.cost OfferForm.cost", { minutes: n(90), effort: "low" }), redact: ["address"], display: "•••", shortcut: "Ctrl K",
  "PackChip.pack": { name: "Street fairs" }, "EvidenceCard.kind": "photo", "Message.projection": ["The address was removed."], "Gantt.zoom": "days",
  waveform: Array.from({ length: 48 }, (_, i) => n(2 + ((i * i) % 11))), schema: { properties: { day: { type: "string" }, guests: { title: "Number of guests" } }, required: ["day"] }, earcon: "chime", emphasis: "first try",
  ...all("anchor Tooltip.target", "Book the hall"), ...all("undoWindow reveal initialElapsed", n(8)), "AvatarStack.max": n(2), "Drawer.width": n(280), "Column.spacing": n(8), "Skeleton.reserves": n(80),
  "FileDrop.target": "hall.png", "List.template": "", yourState: "signed", "MetricTile.placeholder": "Not measured yet",
  ...all("task_id need_id offer_id commitment_id proposal_set_id tension_id kid pinnedKid", ref), ...all("document media_ref video", "The hall's floor plan"), ...all("coalition charter pack", "Street fair"),
  ...all("draft initialText", "Who can bring chairs?"), ...all("device sourceLabel DeviceReading.source", "Fridge"), ...all("cause failure", "The host did not respond"), ...all("eyebrow period", "This week"),
  ...all("elapsed elapsedPlaceholder", "4 min"), ...all("participants", "Mia, Omar"), ...all("place plan next", "The old school"), ...all("capabilities tools commands", ["Offer", "Book", "Remind"]),
  ...all("attachments", ["floor-plan.pdf"]), ...all("constraints", ["Step-free", "Under 200 EUR"]), ...all("channels surfaces", ["Email", "Chat"]), ...all("packs coalitions", labelled("Fairs", "Picnics")),
  ...all("redactions decorations", ["Address"]), ...all("detail details", { attempts: n(3), node: "Lisbon" }), ...all("verdict", { outcome: "allow", policy: "No contact details" }),
  ...all("AgentStatus.budget CoalitionHeader.budget", { spent: "0.40 EUR", limit: "2 EUR" }), ...all("precheck tests export", { passed: n(12), failed: n(0) }),
  ageLabel: "5 min ago", answer_label: "Yes, I accept", autoAction: "The food is ordered again", clock: "18:04", code: "stale_subject", context: "In the last 7 days", device_label: "Mia's phone",
  fallback: "Ask a person", field: "Home address", fit: "preferred", framesKept: "None", framework: "A2A agent", groupBy: "Assignee", health: "ok", mode: "walk", narration: "This is the fridge's display.",
  notice: "Everyone will see this.", path: "Day", policy: "Only the overlap is shared", provenance: "measured", receipt: "Delivered", resourceUri: "ui://coalitionkit/surface-v1.html", resultCount: "12",
  resultLabel: "tasks", ripple: "Order the food", rule: "All must agree", source: "Mia's calendar", target: "Book the hall", template: "Can you do Friday?", tip: "It holds 40 people.", tool: "Web search",
  transport: "https", type: "coalition.offer", valueLabel: "Most time for one job", bands: ["Low", "High"], buckets: ["City", "Street"], openSeats: ["Guest"], "PhoneShell.tabs": "Tasks",
  "InviteCard.channels": "Email", "TimeZone.others": ["Asia/Tokyo"],
  "AvailabilityGrid.days": ["Friday", "Saturday", "Sunday"],
  "AvailabilityGrid.slots": [{ label: "18:00", selected: ["Friday"] }, "19:00", { label: "20:00", busy: ["Sunday"] }],
  "CalendarWeek.range": { start: day(0), end: day(6) },
  "CalendarWeek.events": [
    { id: "hall", title: "See the hall", start: at(1, "17:00"), end: at(1, "18:30"), who: "Mia" },
    { id: "food", title: "Taste the food", start: at(1, "18:00"), end: at(1, "19:00") },
    { id: "fair", title: "Street fair", start: day(4), end: day(5) },
    { id: "band", title: "Concert", start: at(4, "19:00"), end: at(4, "21:00"), where: "The old school" },
  ],
  identity: { who: "Mia", role: "Organizer" }, deps: { after: "Book the hall" }, sort: { by: "Due date" }, quiet: { from: "22:00", until: "07:00" }, "Receipt.receipt": { outcome: "accepted" },
};

function byType({ name, type, values }: Prop): unknown {
  const samples: Record<string, unknown> = {
    number: n(3), integer: n(3), boolean: true, datetime: hours(30), enum: values?.[0] ?? "", subject: { kind: "plan", id: ref, revision: 2 }, scope: { audience: "coalition" },
    array: byPrimitive.chips, object: { day: "Friday", guests: n(40) },
  };
  return samples[type] ?? `Sample ${nameOf(name).toLowerCase()}`;
}

/** Whether a sample found by name has the prop's type. */
function fits({ type, values }: Prop, value: unknown) {
  const kind = Array.isArray(value) ? "array" : typeof value === "object" && value && "event_ref" in value ? "number" : typeof value;
  if (type === "enum") return kind === "string" && (values?.includes(value as string) ?? true);
  if (type === "datetime") return /^\d{4}-/.test(String(value));
  return value !== undefined && (["any", "binding"].includes(type) || kind === ({ id: "string", scope: "object", subject: "object" }[type] ?? type));
}

/** A tree that shows one component with its props. */
export function sampleOf(definition: Definition): { tree: TreeNode[]; data: Record<string, unknown> } {
  const root: TreeNode = { id: "root", component: definition.name };
  const [tree, data] = [[root], {} as Record<string, unknown>];
  const child = (id: string, text: string) => (tree.push(definition.name === "ButtonGroup" ? { id, component: "Button", label: text } : { id, component: "Text", text }), id);
  const steps = layouts.has(definition.name) ? layoutOf(definition).steps : [];
  for (const prop of definition.props ?? []) {
    const { name, type } = prop;
    const shownBy = steps.find(({ props }) => props[0] === name)?.part ?? "";
    const found = [byName[`${definition.name}.${name}`], byName[name], byPrimitive[shownBy]].find((value) => fits(prop, value)) ?? byType(prop);
    if (definition.name === "RichText" && name === "allow") continue; // without it, all markup is shown
    if (type === "child") root[name] = child(name, `The ${name}`);
    else if (type === "children") root[name] = [child(`${name}1`, "First item"), child(`${name}2`, "Second item")];
    else if (type === "binding") [root[name], data[name]] = [{ path: `/${name}` }, found];
    else root[name] = found;
  }
  return { tree, data };
}
