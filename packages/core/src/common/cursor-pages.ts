/** Walks a listing whose pages each carry the cursor of the next. */

/** Yields every page, starting at the cursor `start`. A page is fetched only when the consumer asks for it. */
export async function* cursorPages<Page extends { readonly next?: string | undefined }>(
  pageAt: (cursor: string | undefined) => Promise<Page>,
  start?: string,
): AsyncGenerator<Page, void, undefined> {
  let cursor = start;
  do {
    const page = await pageAt(cursor);
    yield page;
    cursor = page.next;
  } while (cursor !== undefined);
}
