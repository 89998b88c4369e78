// The part of Stryker's instrumenter that sample.ts uses. With this declaration, the types can be checked without installing the package.

declare module '@stryker-mutator/instrumenter' {
  /** Lines and columns count from 0. */
  interface Position {
    readonly line: number;
    readonly column: number;
  }

  interface Mutant {
    readonly fileName: string;
    readonly location: { readonly start: Position; readonly end: Position };
    readonly replacement: string;
    readonly mutatorName: string;
    readonly status?: string;
  }

  /** Babel's handle on a node of the syntax tree. Its `toString` returns the node's code. */
  interface NodePath {
    readonly node: { readonly id?: { readonly name?: string } | null; readonly key?: { readonly name?: string } };
    isCallExpression(): boolean;
    isOptionalCallExpression(): boolean;
    isFunction(): boolean;
    get(key: string): NodePath;
  }

  interface Options {
    readonly plugins: null;
    readonly excludedMutations: readonly string[];
    /** `shouldIgnore` returns the reason to leave a node unchanged, if there is one. */
    readonly ignorers: readonly { shouldIgnore(path: NodePath): string | undefined }[];
  }

  class Instrumenter {
    constructor(logger: { debug(): void; info(): void; isDebugEnabled(): boolean });
    instrument(
      files: readonly { readonly name: string; readonly content: string; readonly mutate: boolean }[],
      options: Options,
    ): Promise<{ readonly mutants: readonly Mutant[] }>;
  }
}
