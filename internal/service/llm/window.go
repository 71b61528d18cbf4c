package llm

import (
	"encoding/json"
	"fmt"
	"math/bits"
	"unicode"
)

// Sizes in tokens.
const (
	replyRoom      = 4096 // what a window leaves for reasoning and the reply
	smallestWindow = 2048 // that a server has by default
	// maxPlaceholder is the largest count of prompt tokens that is taken for no count at all.
	// A server that drops text still reads the instructions and the last message.
	maxPlaceholder = 128
)

func (p prompt) bytes() (n int) {
	for _, m := range p.messages {
		n += len(m.Content)
	}
	return n
}

// room is a generous estimate of the window that a prompt and its reply need, in tokens.
func (p prompt) room() int {
	const bytesPerToken, perImage = 3, 2048
	return (p.bytes()+p.echo)/bytesPerToken + len(p.media)*perImage + replyRoom
}

// fewestTokens is a number of tokens below which no tokenizer gets for a text. Tokenizers split
// text into words and numbers, and attach at most one other character to a word. Runs of white
// space or punctuation count once however long they are, because one token can hold dozens.
func fewestTokens(text string) (tokens int) {
	const longestToken, ideograph = 24, 6 // in letters; scripts without spaces have shorter tokens
	word, gap, digit := 0, 0, false
	for _, r := range text {
		if !unicode.In(r, unicode.Letter, unicode.Mark, unicode.Number) {
			if word, gap = 0, gap+1; gap == 2 {
				tokens++
			}
			continue
		}
		if word <= 0 || digit != unicode.IsDigit(r) { // a checksum has a token for each run of digits
			digit = unicode.IsDigit(r)
			tokens, word = tokens+1, longestToken
		}
		if word, gap = word-1, 0; unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana) {
			word -= ideograph - 1
		}
	}
	return tokens
}

// fewestTokens is that of all messages. It allows for servers that only estimate their count from the length.
func (p prompt) fewestTokens() (tokens int) {
	for _, m := range p.messages {
		tokens += fewestTokens(m.Content)
	}
	return min(tokens*9/10, p.bytes()/5)
}

// wasCut reports whether a server that has read so many tokens must have dropped a part of the prompt.
func (p prompt) wasCut(read int) bool {
	fewest := p.fewestTokens()
	return read > maxPlaceholder && read < fewest && fewest > smallestWindow/2
}

// fillsWindow reports whether a prompt's count is exactly a usual window, as after a proxy's Ollama has cut it to fit.
func fillsWindow(read int) bool { return read >= smallestWindow && bits.OnesCount(uint(read)) == 1 }

func cutPrompt(p prompt, read int) *failure {
	return &failure{code: CodePromptTooLong, message: fmt.Sprintf("the server read only %d tokens of %d bytes, so it has dropped text", read, p.bytes())}
}

// tokensRead is how many tokens of the prompt a completion says were read. Most servers include
// those from their cache in prompt_tokens, and some count them apart.
func tokensRead(body []byte) int {
	var said struct {
		Usage struct {
			Prompt       int `json:"prompt_tokens"`
			Completion   int `json:"completion_tokens"`
			Total        int `json:"total_tokens"`
			CacheRead    int `json:"cache_read_input_tokens"`
			CacheWritten int `json:"cache_creation_input_tokens"`
			Details      struct {
				Cached int `json:"cached_tokens"`
			} `json:"prompt_tokens_details"`
		}
		Timings struct { // llama.cpp
			Cached int `json:"cache_n"`
			Prompt int `json:"prompt_n"`
		}
	}
	_ = json.Unmarshal(body, &said) // what did decode is enough
	u := said.Usage
	read := u.Prompt + u.CacheRead + u.CacheWritten
	if u.Details.Cached > u.Prompt || u.Details.Cached > 0 && u.Total >= u.Prompt+u.Details.Cached+u.Completion {
		read = max(read, u.Prompt+u.Details.Cached)
	}
	return max(read, said.Timings.Cached+said.Timings.Prompt)
}
