import { newCommand } from '../../cli/command.ts';
import { print } from '../../cli/output/output.ts';

/** `etcdsim schema`: prints the JSON Schema with which editors complete and check scenario files. */
export const schemaCommand = () =>
  newCommand('schema')
    .description(
      'Prints the JSON Schema for scenario files, for use in editors. It also ships as schema/scenario.schema.json.',
    )
    .addHelpText(
      'after',
      '\nExample, as the first line of a scenario, for editors with the YAML language server:\n' +
        '  # yaml-language-server: $schema=scenario.schema.json\n',
    )
    .action(async () => {
      const [{ jsonSchema }, { toJson }] = await Promise.all([
        import('../../scenario/index.ts'),
        import('../../report/json.ts'),
      ]);
      await print(toJson(jsonSchema()));
    });
