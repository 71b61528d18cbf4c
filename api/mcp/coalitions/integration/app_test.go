package integration

import (
	"encoding/json"
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/internal/rules/catalog"
)

func TestMyViewNamesTheAppAndFeedsItOnlyWhatTheViewerSees(t *testing.T) {
	r := open(t, "ada", "bob")
	ada := r.member("ada")
	r.member("bob")
	r.propose(r.need("Tents <b>& poles"), "ada")
	r.need("Bob's surprise", "bob")

	res, err := ada.session.CallTool(t.Context(), ada.params("my_view", nil))
	check(t, err)
	whole, err := json.Marshal(res)
	check(t, err)
	view := parse(t, string(whole)).is("structuredContent.device", "mcp-app").lacks("surprise")
	if view.get("structuredContent.surface.events.0.seq") == "" || strings.Contains(view.get("content"), "updateComponents") {
		t.Errorf("the events are missing, or the model gets the tree: %s", whole)
	}

	var messages []catalog.Message
	text, _ := json.Marshal(res.Meta["deliberd/a2ui"])
	check(t, json.Unmarshal(text, &messages))
	s := catalog.Surface{Components: messages[1].UpdateComponents.Components, Data: messages[2].UpdateDataModel.Value}
	words, problems := catalog.Core().Text(s, "message")
	if problems != nil || !strings.Contains(words, "Tents ＜b>& poles") || !strings.Contains(words, "Your answer is needed: plan, revision 1") {
		t.Errorf("%v\n%s", problems, words)
	}

	app, err := ada.session.ReadResource(t.Context(), &sdk.ReadResourceParams{URI: view.get("_meta.ui.resourceUri")})
	check(t, err)
	if page := app.Contents[0]; page.MIMEType != "text/html;profile=mcp-app" || len(page.Text) > 1_500_000 || !strings.Contains(page.Text, "default-src 'none'") {
		t.Errorf("the App is %d bytes of %s", len(page.Text), page.MIMEType)
	}
}
