package canon

// Walker goes through a text that is known to be JSON (see [Check]), without
// decoding it. In any other text its steps mean nothing, but they end.
type Walker struct {
	raw []byte
	at  int
}

// Walk starts at the first value of a text.
func Walk(raw []byte) Walker {
	w := Walker{raw: raw}
	w.space()
	return w
}

// Peek is the first byte of what comes next, 0 at the end of the text.
func (w *Walker) Peek() byte {
	if w.at < len(w.raw) {
		return w.raw[w.at]
	}
	return 0
}

func (w *Walker) space() {
	for w.at < len(w.raw) {
		switch w.raw[w.at] {
		case ' ', '\t', '\r', '\n':
			w.at++
		default:
			return
		}
	}
}

// Next moves from an opening bracket or the end of an item to the next item;
// false at the closing bracket end, which it passes, and where the text is no JSON.
func (w *Walker) Next(end byte) bool {
	w.space()
	switch w.Peek() {
	case '{', '[', ',':
		w.at++
		w.space()
		if w.Peek() != end && w.at < len(w.raw) {
			return true
		}
		w.at++
	case end:
		w.at++
	default:
		w.at = len(w.raw)
	}
	return false
}

// Name passes a member's name and the colon, and returns the name unescaped.
func (w *Walker) Name() []byte {
	if w.Peek() != '"' {
		w.at = len(w.raw)
		return nil
	}
	name := w.Text()
	w.space()
	w.at++
	w.space()
	return name
}

// Text passes a string and returns it unescaped: a part of the text where it
// has no escape.
func (w *Walker) Text() []byte {
	start := w.at
	if escaped := w.text(); escaped {
		s := scanner{raw: w.raw, at: start}
		text, _ := s.str() // known to be good
		return text
	}
	return w.raw[start+1 : max(start+1, min(w.at, len(w.raw))-1)]
}

// Value passes one value and returns its text.
func (w *Walker) Value() []byte {
	start := min(w.at, len(w.raw))
	w.skip()
	return w.raw[start:min(w.at, len(w.raw))]
}

// skip passes one value.
func (w *Walker) skip() {
	for depth := 0; w.at < len(w.raw); {
		switch w.raw[w.at] {
		case '"':
			w.text()
		case '{', '[':
			depth++
			w.at++
			continue
		case '}', ']':
			if depth == 0 {
				return // the end of a number or literal before it
			}
			depth--
			w.at++
		case ',', ':', ' ', '\t', '\r', '\n':
			if depth == 0 {
				return
			}
			w.at++
			continue
		default:
			w.at++
			continue
		}
		if depth == 0 {
			return
		}
	}
}

// text passes one string and reports whether it has escapes.
func (w *Walker) text() (escaped bool) {
	for w.at++; w.at < len(w.raw); w.at++ {
		if w.at += plainPrefix(w.raw[w.at:]); w.at == len(w.raw) {
			break
		}
		switch w.raw[w.at] {
		case '\\':
			escaped = true
			w.at++
		case '"':
			w.at++
			return escaped
		}
	}
	return escaped
}
