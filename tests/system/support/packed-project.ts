// A project that has installed the packed `mendlog` package.
import { Project, ROOT } from './project.ts';

/** `more` is passed to `npm install`. */
export async function packedProject(more: string): Promise<Project> {
  const project = new Project();
  try {
    await project.run(
      `npm install --prefer-offline "$(node '${ROOT}/scripts/pack.mjs' --no-native)" ${more}`,
    );
    return project;
  } catch (cause) {
    project[Symbol.dispose]();
    throw cause;
  }
}
