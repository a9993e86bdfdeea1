// The text field of the query editor: CodeMirror with colours and completion for CQL.
// Enter always begins a line, and Tab leaves the field. Tab accepts a completion only after the user
// has chosen one, with an arrow key or with Ctrl+Space. So no name changes unnoticed.

import {complete} from './completion.js';
import {KEYWORDS, TYPES, isInsideUnit, matchEnd, statements, tokenAt} from './cql.js';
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

const isBlank = character => character === ' ' || character === '\t';

export class Editor {
  #field;
  #keyspace;
  #marks = [];

  /** The statements of the text; null after a change, until they are needed. */
  #statements = null;

  /**
   * `keyspace` returns the chosen keyspace. `run` is called for Ctrl+Enter, and `onChoice` when the
   * chosen statements may be others.
   */
  constructor(parent, text, {keyspace, run, onChoice}) {
    this.#keyspace = keyspace;
    this.#field = CodeMirror(parent, {
      value: text,
      mode: 'cql',
      theme: 'console',
      lineNumbers: true,
      lineWrapping: true,
      screenReaderLabel: 'Statements',
      extraKeys: {
        'Tab': false, 'Shift-Tab': false, 'Ctrl-Enter': run, 'Cmd-Enter': run,
        'Ctrl-Space': () => this.#showChoices(true),
      },
    });
    this.#field.getWrapperElement().classList.toggle('empty', !text);
    this.#field.on('change', field => field.getWrapperElement().classList.toggle('empty', !field.getValue()));
    // Otherwise the browser would save the text, with its passwords, to restore the session.
    this.#field.getInputField().setAttribute('autocomplete', 'off');
    this.#field.on('change', () => {
      this.#statements = null;
      this.#clearMarks();
    });
    this.#field.on('changes', onChoice);
    this.#field.on('cursorActivity', onChoice);
    this.#field.on('keydown', (field, event) => {
      const runsAgain = event.repeat && event.key === 'Enter' && (event.ctrlKey || event.metaKey);
      if (runsAgain) event.preventDefault(); // the keys are held down
    });
    this.#field.on('inputRead', (field, change) => {
      const isTyped = change.origin === '+input' && /[\w.]$/.test(change.text.at(-1));
      if (isTyped && !field.state.completionActive) this.#showChoices(false);
    });
    new ResizeObserver(() => this.#field.refresh()).observe(parent);
  }

  #showChoices(isFirstChosen) {
    const closeAndPass = (field, list) => {
      list.close();
      return CodeMirror.Pass;
    };
    this.#field.showHint({
      hint: () => this.#choices(isFirstChosen),
      completeSingle: false,
      scrollMargin: 1, // without a margin, the library cannot show a list in which nothing is chosen
      extraKeys: {
        Enter: closeAndPass,
        Home: closeAndPass,
        End: closeAndPass,
        Tab: (field, list) =>
          field.state.completionActive.widget.selectedHint < 0 ? closeAndPass(field, list) : list.pick(),
      },
      closeCharacters: /[\s()[\]{};:>,='.]/,
    });
  }

  async #choices(isFirstChosen) {
    const field = this.#field;
    const text = field.getValue();
    const found = await complete(text, field.indexFromPos(field.getCursor()), this.#keyspace());
    if (!found || text !== field.getValue() || !field.hasFocus()) return null;
    const typed = text.slice(found.start, found.end).toLowerCase();
    if (found.choices.some(choice => choice.text.toLowerCase() === typed)) return null;
    return {
      selectedHint: isFirstChosen ? 0 : -1,
      from: field.posFromIndex(found.start),
      to: field.posFromIndex(found.end),
      list: found.choices.map(({text, detail}) => ({
        text,
        render: item => item.append(h('span', {}, text), h('small', {}, detail)),
      })),
    };
  }

  text() {
    return this.#field.getValue();
  }

  hasSelection() {
    return this.#field.somethingSelected();
  }

  /** Returns each statement with its text, its offset in the field, its line and its number. */
  allStatements() {
    return this.#statements ??= this.#statementsIn(0, Infinity);
  }

  /**
   * Returns the statements in the selection, or else the one that the cursor is on. Only blanks may
   * stand between the two, on one line. A cursor that could mean two statements means none.
   */
  chosenStatements() {
    const [from, to] = ['from', 'to'].map(side => this.#field.indexFromPos(this.#field.getCursor(side)));
    const text = this.text();
    if (this.#field.listSelections().length > 1) return [];
    if (from < to) {
      // A part of a comment, a string or a batch would run with another meaning.
      return isInsideUnit(text, from) || isInsideUnit(text, to) ? [] : this.#statementsIn(from, to);
    }
    const within = (first, last) =>
      this.allStatements().filter(each => each.start <= last && first <= each.start + each.text.length);
    let [first, last] = [from, from];
    while (isBlank(text[first - 1])) first--;
    while (isBlank(text[last])) last++;
    const isAtComment = last < text.length && tokenAt(text, last).kind === 'comment';
    const touched = within(from, from);
    const found = touched.length > 0 || isAtComment ? touched : within(first, last);
    return found.length === 1 ? found : [];
  }

  #statementsIn(from, to) {
    const text = this.text().slice(from, to);
    return statements(text).map((tokens, index) => ({
      text: text.slice(tokens[0].start, tokens.at(-1).end),
      start: from + tokens[0].start,
      line: this.#field.posFromIndex(from + tokens[0].start).line + 1,
      number: index + 1,
    }));
  }

  /** Marks the statement that the result belongs to, if there is one and it has not changed since. */
  markExecuted(statement) {
    this.#field.closeHint();
    this.#clearMarks();
    if (statement && this.text().startsWith(statement.text, statement.start)) {
      this.#mark(statement.start, statement.start + statement.text.length, 'executed');
    }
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

  #mark(start, end, className) {
    const field = this.#field;
    this.#marks.push(field.markText(field.posFromIndex(start), field.posFromIndex(end), {className}));
  }

  #clearMarks() {
    this.#marks.splice(0).forEach(mark => mark.clear());
  }
}
