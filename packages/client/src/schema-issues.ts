/** Describes the `issues` of a validation error, which zod and other Standard Schema libraries throw. */

const ISSUES_NAMED_MAX = 5;
const ISSUE_LENGTH_MAX = 200;

/** Returns text such as `items.0.price: expected number`, or undefined for any other error. */
export function schemaIssues(thrown: unknown): string | undefined {
  const issues = propertyOf(thrown, 'issues');
  if (!Array.isArray(issues) || issues.length === 0) return undefined;
  const more = issues.length - ISSUES_NAMED_MAX;
  return issues.slice(0, ISSUES_NAMED_MAX).map(issueText).join('; ') + (more > 0 ? `; and ${more} more` : '');
}

function issueText(issue: unknown): string {
  const path = propertyOf(issue, 'path');
  const field = Array.isArray(path)
    ? path.map((part) => String(propertyOf(part, 'key') ?? part)).join('.')
    : '';
  return `${field && `${field}: `}${propertyOf(issue, 'message')}`.slice(0, ISSUE_LENGTH_MAX);
}

function propertyOf(value: unknown, name: string): unknown {
  return Reflect.get(Object(value), name);
}
