/** The page's CSS rules as text. An SVG that is loaded as an image cannot use the page's styles and fonts, so it needs a copy. */
export function pageRules(isWanted: (rule: CSSRule) => boolean = () => true): string {
  const rules = [...document.styleSheets].flatMap((sheet) => [...sheet.cssRules]);
  return rules
    .filter(isWanted)
    .map(({ cssText }) => cssText)
    .join('\n');
}

/** An SVG document, ready to be drawn on a canvas. */
export async function imageOf(svg: string): Promise<HTMLImageElement> {
  const image = new Image();
  image.src = `data:image/svg+xml;charset=utf-8,${encodeURIComponent(svg)}`;
  await image.decode();
  return image;
}

export function pngOf(canvas: HTMLCanvasElement): Promise<Blob> {
  return new Promise((resolve, reject) => {
    canvas.toBlob(
      (blob) => (blob === null ? reject(new Error('the picture is too large')) : resolve(blob)),
      'image/png',
    );
  });
}
