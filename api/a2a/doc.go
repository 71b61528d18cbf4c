// Package a2a is a Coalition Host's door: A2A 1.0 over JSON-RPC, with the
// extension of Coalition Protocol v0.1, and beside it what operators and viewers
// need.
//
//	GET  /.well-known/agent-card.json         the host's signed card
//	GET  /.well-known/agent.json              the card for clients of A2A 0.3
//	POST /a2a                                 SendMessage with one envelope
//	GET  /v1/feed                             a viewer's events, as AG-UI
//	POST /v1/feed                             the same, for AG-UI's run input
//	GET  /v1/agent                            messages and consent requests, as AG-UI
//	POST /v1/agent                            one run of the same, which may answer requests
//	GET  /v1/log                              the same as a log that can be checked
//	GET  /v1/skills                           skills and lessons for the viewer's agent
//	POST /v1/skills                           the same, with the lessons of earlier seats
//	GET  /schemas/coalition/v0/{file}         the protocol's JSON Schemas
//	GET  /catalog/coalitionkit-v0_9.json      the component catalog
//	GET  /cards/{coalition}/{participant}     the signed card of a hosted seat
//	POST /invitations/redeem                  an invitation or short code for a bearer token
//	GET  /coalitions                          lists those that strangers may knock on
//	POST /coalitions/{id}/knocks              asks the opener to be let in
//	POST /coalitions/{id}/knocks/answer       asks whether he does
//	POST /admin/coalitions                    opens a Coalition
//	GET  /admin/coalitions                    lists the operator's Coalitions
//	GET  /admin/coalitions/{id}               shows one: members, tasks
//	POST /admin/coalitions/{id}/invitations   invites further participants
//	POST /admin/coalitions/{id}/plans         has the host plan who does what
//	POST /admin/coalitions/{id}/host-events   says something as the host
//	POST /admin/coalitions/{id}/quarantine    quarantines or releases a participant
//	POST /admin/coalitions/{id}/admittance    sets or ends a short code and a listing
//	POST /admin/coalitions/{id}/knocks/{key}  says yes or no to who knocks
//
// An exchange is one task, finished when it is answered: completed with the
// event as its sender may see it and the receipt, or rejected with one
// coalition.error. Tasks are not kept. All the door knows of the cluster is the
// interface [Host].
//
// Package tasks is the A2A server. The card's other skill, deliberation/v1, is in package rounds.
package a2a
