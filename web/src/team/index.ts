// The pages on which a team is run. They load on first use.
import { html } from "lit";
import { icon } from "../ui/icons.js";
import "./approver.js";
import "./chat.js";
import "./people.js";
import "./person.js";
import "./record.js";
import "./rules.js";

const back = (to: string, label: string) => html`<a class="back" href=${to}>${icon("back")}${label}</a>`;

export const peoplePage = () => html`<dd-people></dd-people>`;

export const personPage = (id: string) => html`${back("#/people", "People")}<dd-person .principal=${id}></dd-person>`;

export const approverPage = (query: URLSearchParams) =>
  html`${back("#/people", "People")}<dd-approver .query=${query}></dd-approver>`;

export const chatPage = (query: URLSearchParams) => html`${back("#/people", "People")}<dd-chat .offer=${query}></dd-chat>`;

export const rulesPage = () => html`<dd-rules></dd-rules>`;

export const recordPage = (domain: string) => html`${back("#/rules", "Rules")}<dd-record .domain=${domain}></dd-record>`;
