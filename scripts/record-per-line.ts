// The layout of the JSON that is kept in git (results/ and test/golden/), so that a diff shows one line per changed record.

/** JSON with one line for each item or property of the top two levels. */
export function recordPerLine(value: unknown): string {
  return `${layOut(JSON.parse(JSON.stringify(value)), '')}\n`;
}

function layOut(value: unknown, indent: string): string {
  const isExpanded = indent.length < 2 && typeof value === 'object' && value !== null && Object.keys(value).length > 0;
  if (!isExpanded) return JSON.stringify(value);
  const inner = `${indent} `;
  const [open, close] = Array.isArray(value) ? '[]' : '{}';
  const lines = Object.entries(value).map(([key, each]) =>
    Array.isArray(value) ? `${inner}${JSON.stringify(each)}` : `${inner}${JSON.stringify(key)}: ${layOut(each, inner)}`,
  );
  return `${open}\n${lines.join(',\n')}\n${indent}${close}`;
}
