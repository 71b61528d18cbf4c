import { html, svg } from "lit";
import type { Tone } from "./layout.js";

export interface GraphNode {
  id: string;
  /** The node that this one is drawn beside; none for a root. */
  parent?: string;
  tone: Tone;
  heading: string;
  figure: string;
  body: string;
}

export interface GraphEdge {
  from: string;
  to: string;
  tone: "good" | "bad";
  label?: string;
  dashed?: boolean;
}

const box = { width: 180, height: 52, column: 240, row: 66 };

/** Places trees below each other, roots on the left, each parent level with its first child. */
function place(nodes: GraphNode[]) {
  const children = Map.groupBy(nodes, (node) => node.parent);
  const at = new Map<string, { x: number; y: number }>();
  let row = 0;
  const visit = (node: GraphNode, depth: number) => {
    at.set(node.id, { x: 2 + depth * box.column, y: 2 + row * box.row });
    const below = children.get(node.id) ?? [];
    below.forEach((child) => visit(child, depth + 1));
    if (below.length === 0) row++;
  };
  children.get(undefined)?.forEach((root) => visit(root, 0));
  return at;
}

function drawEdge(edge: GraphEdge, from: { x: number; y: number }, to: { x: number; y: number }) {
  const leftward = from.x > to.x;
  const offset = box.height / 2 + (edge.dashed ? 14 : 0);
  const [x1, y1, x2, y2] = [leftward ? from.x : from.x + box.width, from.y + offset, to.x + box.width + 2, to.y + offset];
  return svg`<g class="edge ${edge.tone} ${edge.dashed ? "dashed" : ""}">
    <path d="M${x1} ${y1}C${x1 + (leftward ? -48 : 50)} ${y1} ${x2 + 30} ${y2} ${x2 + 7} ${y2}" /><polygon points="${x2},${y2} ${x2 + 8},${y2 - 4} ${x2 + 8},${y2 + 4}" />
    <text x=${x1 - 5} y=${y1 + (y1 > y2 ? 15 : -6)} text-anchor="end">${edge.label}</text>
  </g>`;
}

/** A forest with further edges between its nodes. */
export function graph(description: string, nodes: GraphNode[], edges: GraphEdge[]) {
  const at = place(nodes);
  const width = Math.max(...[...at.values()].map((p) => p.x)) + box.width + (edges.some((edge) => edge.dashed) ? 50 : 2);
  const height = Math.max(...[...at.values()].map((p) => p.y)) + box.height + 2;
  return html`<div class="scroll" role="group" aria-label="Graph" tabindex="0">
    <svg class="graph" width=${width} height=${height} role="img" aria-label=${description}>
      ${edges.map((edge) => {
        const [from, to] = [at.get(edge.from), at.get(edge.to)];
        return from && to && drawEdge(edge, from, to);
      })}
      ${nodes.map((node) => {
        const p = at.get(node.id);
        return p && svg`<g class="node ${node.tone}" transform="translate(${p.x} ${p.y})">
          <rect width=${box.width} height=${box.height} rx="7" />
          <text class="heading" x="10" y="20">${node.heading}</text>
          <text class="figure" x=${box.width - 10} y="20" text-anchor="end">${node.figure}</text>
          <svg x="10" width=${box.width - 18} height=${box.height}><text y="40">${node.body}</text></svg>
        </g>`;
      })}
    </svg>
  </div>`;
}
