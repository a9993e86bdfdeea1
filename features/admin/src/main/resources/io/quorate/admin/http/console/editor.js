// The text field of the query editor: CodeMirror with colours and completion for CQL.
// Tab leaves the field, as everywhere else. It only accepts a completion while the list is open.

import {complete} from './completion.js';
import {KEYWORDS, TYPES, matchEnd, statements, tokenAt} from './cql.js';
import {h} from './dom.js';

/** Loads the library, which only this page needs. */
export async function loadEditor() {
  await import('../webjars/codemirror/codemirror.js');
  await import('../webjars/codemirror-hint/show-hint.js');
  CodeMirror.defineMode('cql', () => ({startState: () => ({unclosed: null}), token: colour}));
}

/** Reads the next token of a line, and returns its style. */
function colour(line, state) {
  const quote = state.unclosed;
  if (quote) {
    const end = matchEnd(quote.rest, line.string, line.pos);
    line.pos = end || line.string.length;
    state.unclosed = end ? null : quote;
    return quote.kind;
  }
  const token = tokenAt(line.string, line.pos);
  line.pos = token.end;
  state.unclosed = token.unclosed;
  const word = line.current().toLowerCase();
  return KEYWORDS.has(word) ? 'keyword' : TYPES.has(word) ? 'type' : token.kind;
}

export class Editor {
  #field;
  #keyspace;
  #marks = [];

  /** `keyspace` returns the chosen keyspace. `run` is called for Ctrl+Enter. */
  constructor(parent, {keyspace, run}) {
    this.#keyspace = keyspace;
    this.#field = CodeMirror(parent, {
      mode: 'cql',
      theme: 'console',
      lineNumbers: true,
      lineWrapping: true,
      screenReaderLabel: 'Statements',
      extraKeys: {
        'Tab': false, 'Shift-Tab': false, 'Ctrl-Enter': run, 'Cmd-Enter': run,
        'Ctrl-Space': () => this.#showChoices(),
      },
    });
    this.#field.getWrapperElement().classList.add('empty');
    this.#field.on('change', field => field.getWrapperElement().classList.toggle('empty', !field.getValue()));
    // Otherwise the browser would save the text, with its passwords, to restore the session.
    this.#field.getInputField().setAttribute('autocomplete', 'off');
    this.#field.on('change', () => this.#clearMarks());
    this.#field.on('inputRead', (field, change) => {
      const isTyped = change.origin === '+input' && /[\w.]$/.test(change.text.at(-1));
      if (isTyped && !field.state.completionActive) this.#showChoices();
    });
    new ResizeObserver(() => this.#field.refresh()).observe(parent);
  }

  #showChoices() {
    this.#field.showHint({
      hint: () => this.#choices(),
      completeSingle: false,
      closeCharacters: /[\s()[\]{};:>,='.]/,
    });
  }

  async #choices() {
    const field = this.#field;
    const text = field.getValue();
    const found = await complete(text, field.indexFromPos(field.getCursor()), this.#keyspace());
    if (!found || text !== field.getValue() || !field.hasFocus()) return null;
    // After a whole word the list is closed, so that Enter begins a new line.
    const typed = text.slice(found.start, found.end).toLowerCase();
    if (found.choices.some(choice => choice.text.toLowerCase() === typed)) return null;
    return {
      from: field.posFromIndex(found.start),
      to: field.posFromIndex(found.end),
      list: found.choices.map(({text, detail}) => ({
        text,
        render: item => item.append(h('span', {}, text), h('small', {}, detail)),
      })),
    };
  }

  /**
   * Returns the selection, or else the statement at the cursor, with its offset in the field; null
   * if there is none. Marks it, so that the user sees which statement the result belongs to.
   */
  takeStatement() {
    const field = this.#field;
    field.closeHint();
    let [start, end] = ['from', 'to'].map(side => field.indexFromPos(field.getCursor(side)));
    if (start === end) {
      const all = statements(field.getValue());
      const line = field.getCursor().line;
      // In the indentation of a statement, the cursor does not mean the statement above.
      const statement = all.findLast(each => each[0].start <= start && this.#lineOf(each.at(-1).end) >= line)
        ?? all.find(each => this.#lineOf(each[0].start) === line)
        ?? all.findLast(each => each[0].start <= start) ?? all[0];
      if (!statement) return null;
      [start, end] = [statement[0].start, statement.at(-1).end];
    }
    this.#clearMarks();
    this.#mark(start, end, 'executed');
    return {text: field.getValue().slice(start, end), start};
  }

  /**
   * Marks the place of an error, given by a line from 1 and a column from 0 in a statement. Returns
   * its line and column in the field, both from 1; null if the statement has changed since.
   */
  markError(statement, line, column) {
    const field = this.#field;
    const text = field.getValue();
    const lines = statement.text.split('\n');
    if (!text.startsWith(statement.text, statement.start) || !lines[line - 1]) return null;
    // The node counts code points.
    const before = [...lines.slice(0, line - 1), [...lines[line - 1]].slice(0, column).join('')];
    const offset = statement.start + before.join('\n').length;
    const marked = Math.min(offset, statement.start + statement.text.length - 1);
    this.#mark(marked, tokenAt(text, marked).end, 'mistake');
    const position = field.posFromIndex(offset);
    field.scrollIntoView(position);
    return {line: position.line + 1, column: position.ch + 1};
  }

  #lineOf(offset) {
    return this.#field.posFromIndex(offset).line;
  }

  #mark(start, end, className) {
    const field = this.#field;
    this.#marks.push(field.markText(field.posFromIndex(start), field.posFromIndex(end), {className}));
  }

  #clearMarks() {
    this.#marks.splice(0).forEach(mark => mark.clear());
  }
}
