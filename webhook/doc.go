// Package webhook is the machine of webhooks: who wants which events of the
// decision log sent to which URL, and how far each receiver has got. Package
// api/webhooks sends them, from the node that leads; docs/reference/webhooks.md is for
// receivers.
//
// A webhook belongs to a principal, who is sent only what he may read. It counts
// against his quota of what is open until it is removed, and he has at most
// [MaxEach] of them, an operator with all that it answers for [MaxAll]. A team's channel ([Detail]) is also
// sent a line on each tool call that its owner oversees.
//
// How far a receiver has got ([Place]) is one voter's word, since nobody else can
// tell. What a voter can do with a lie is bounded: events are sent twice, passed
// over, or the webhook is paused. Each delivery names the one before it, so the
// receiver sees a gap, and the owner has it filled by webhook.resume.
//
// A webhook whose receiver has failed for [PauseAfter] is paused, and one whose
// receiver says that it is gone at once. From state-machine version 3 a webhook is also
// paused when the key that added it ends, or its owner's primary key does.
package webhook
