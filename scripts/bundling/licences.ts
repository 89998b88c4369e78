import type { Plugin, Rolldown } from 'vite';
import { escapeXml } from '../../src/report/figures/figure-frame.ts';
import { type Notice, noticesFor } from './notices.ts';

/* Puts the licences of everything that is bundled into the program and into the playground. */

/** Marks where the notices go in src/page/index.html. */
const PLACEHOLDER = '<!-- notices -->';
/** Matches the URL of an asset in a style sheet, such as a font. */
const STYLE_URL = /\burl\(\s*["']?([^"')\s]+)/g;

function moduleIdsIn(bundle: Rolldown.OutputBundle): readonly string[] {
  return Object.values(bundle).flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));
}

/** Writes licenses.md beside a bundle. */
export const licenceFile: Plugin = {
  name: 'licence-file',
  generateBundle(_, bundle) {
    const sections = noticesFor(moduleIdsIn(bundle)).map(({ title, text }) => `## ${title}\n\n${text}\n`);
    const source = [
      '# Licences\n\nThe files in this folder contain code from these works, or from packages that depend on them.\n',
      ...sections,
    ].join('\n');
    this.emitFile({ type: 'asset', fileName: 'licenses.md', source });
  },
};

/** Writes the notices into the HTML file. Add `worker` to the plug-ins of the workers, which are bundled first. */
export function licencesInHtml(): { readonly page: Plugin; readonly worker: Plugin } {
  const ids = new Set<string>();
  const add = (bundle: Rolldown.OutputBundle): void => {
    for (const id of moduleIdsIn(bundle)) ids.add(id);
  };
  const page: Plugin = {
    name: 'licences-in-html',
    // Assets are not modules, and Vite replaces their URLs with their content.
    enforce: 'pre',
    transform: {
      filter: { id: /\.css$/ },
      async handler(code, id) {
        for (const [, url] of code.matchAll(STYLE_URL)) {
          const asset = await this.resolve(url!, id);
          if (asset !== null) ids.add(asset.id);
        }
      },
    },
    transformIndexHtml: {
      order: 'post',
      handler(html, { bundle = {} }) {
        if (!html.includes(PLACEHOLDER)) throw new Error(`index.html lacks ${PLACEHOLDER}`);
        add(bundle);
        return html.replace(PLACEHOLDER, () =>
          noticesFor([...ids])
            .map(noticeHtml)
            .join('\n'),
        );
      },
    },
  };
  return { page, worker: { name: 'licences-of-worker', generateBundle: (_, bundle) => add(bundle) } };
}

function noticeHtml({ title, text }: Notice): string {
  return `<details><summary>${escapeXml(title)}</summary><pre>${escapeXml(text)}</pre></details>`;
}
