import type { BarFigureSpec, FigureSpec } from '../run/result.js';
import { type BandFigureSpec, bandFigureSvg } from './band-figure.js';
import { barFigureSvg } from './bar-figure.js';
import { type HeatMapSpec, heatMapPaperSvg, heatMapSvg } from './heat-map.js';
import { lineFigureSvg } from './line-figure.js';
import { type PanelFigureSpec, panelFigureSvg, panelPaperSvg } from './panel-figure.js';
import { type RankFigureSpec, rankFigureSvg, rankPaperSvg } from './rank-figure.js';
import { type RunFigureSpec, runFigureSvg } from './run-figure.js';

/** What can also be drawn for a paper. */
export type PaperFigure = FigureSpec | PanelFigureSpec | RankFigureSpec | HeatMapSpec;

export type Figure = PaperFigure | BarFigureSpec | BandFigureSpec | RunFigureSpec;

/** @param width default: that of a page or a slide */
export function figureSvg(figure: Figure, width?: number): string {
  if ('leaderships' in figure) return runFigureSvg(figure, width);
  if ('maps' in figure) return heatMapSvg(figure, width);
  if ('bands' in figure) return bandFigureSvg(figure, width);
  if ('rows' in figure) return rankFigureSvg(figure, width);
  if ('panels' in figure) return panelFigureSvg(figure, width);
  return 'groups' in figure ? barFigureSvg(figure, width) : lineFigureSvg(figure, width);
}

/** As wide as a column of a paper, or as two if it has many panels; with texts of 8 pt, and without its title. */
export function paperSvg(figure: PaperFigure): string {
  if ('maps' in figure) return heatMapPaperSvg(figure);
  if ('rows' in figure) return rankPaperSvg(figure);
  return panelPaperSvg('panels' in figure ? figure : { ...figure, panels: [{ title: '', series: figure.series }] });
}
