package a2a

import (
	"context"
	"iter"

	sdk "github.com/a2aproject/a2a-go/v2/a2a"
)

// messages is the door as a2a-go calls it. Tasks are finished when they are
// answered and not kept, so only sending has something to do.
type messages struct{ d *Door }

// called is what the door knows of the call, and err unless a method may answer it.
func called(ctx context.Context, err error) (*exchange, error) {
	x := ctx.Value(exchangeKey{}).(*exchange)
	if x.wrong != nil {
		return x, x.wrong
	}
	return x, err
}

func none[T any](ctx context.Context, err error) (t T, _ error) {
	_, err = called(ctx, err)
	return t, err
}

func (m messages) SendMessage(ctx context.Context, r *sdk.SendMessageRequest) (sdk.SendMessageResult, error) {
	x, err := called(ctx, nil)
	if err != nil {
		return nil, err
	}
	task, err := m.d.send(ctx, x, r.Message)
	if err != nil {
		return nil, err
	}
	return task, nil
}

func (messages) ListTasks(ctx context.Context, _ *sdk.ListTasksRequest) (*sdk.ListTasksResponse, error) {
	_, err := called(ctx, nil)
	return &sdk.ListTasksResponse{Tasks: []*sdk.Task{}}, err
}

func (messages) GetTask(ctx context.Context, _ *sdk.GetTaskRequest) (*sdk.Task, error) {
	return none[*sdk.Task](ctx, sdk.ErrTaskNotFound)
}

func (messages) CancelTask(ctx context.Context, _ *sdk.CancelTaskRequest) (*sdk.Task, error) {
	return none[*sdk.Task](ctx, sdk.ErrTaskNotFound)
}

func (messages) SubscribeToTask(ctx context.Context, _ *sdk.SubscribeToTaskRequest) iter.Seq2[sdk.Event, error] {
	return func(yield func(sdk.Event, error) bool) { yield(none[sdk.Event](ctx, sdk.ErrTaskNotFound)) }
}

// SendStreamingMessage is what clients call when a card offers streams: its one event is the task.
func (m messages) SendStreamingMessage(ctx context.Context, r *sdk.SendMessageRequest) iter.Seq2[sdk.Event, error] {
	return func(yield func(sdk.Event, error) bool) { yield(m.SendMessage(ctx, r)) }
}

func (messages) GetTaskPushConfig(ctx context.Context, _ *sdk.GetTaskPushConfigRequest) (*sdk.PushConfig, error) {
	return none[*sdk.PushConfig](ctx, sdk.ErrTaskNotFound)
}

func (messages) ListTaskPushConfigs(ctx context.Context, _ *sdk.ListTaskPushConfigRequest) (*sdk.ListTaskPushConfigResponse, error) {
	return none[*sdk.ListTaskPushConfigResponse](ctx, sdk.ErrTaskNotFound)
}

func (messages) CreateTaskPushConfig(ctx context.Context, _ *sdk.PushConfig) (*sdk.PushConfig, error) {
	return none[*sdk.PushConfig](ctx, sdk.ErrTaskNotFound)
}

func (messages) DeleteTaskPushConfig(ctx context.Context, _ *sdk.DeleteTaskPushConfigRequest) error {
	_, err := called(ctx, sdk.ErrTaskNotFound)
	return err
}

func (messages) GetExtendedAgentCard(ctx context.Context, _ *sdk.GetExtendedAgentCardRequest) (*sdk.AgentCard, error) {
	return none[*sdk.AgentCard](ctx, sdk.ErrExtendedCardNotConfigured)
}
