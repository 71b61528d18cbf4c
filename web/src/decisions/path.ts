/** The page of a decision, after "#". The service worker uses it too. */
export const pathOf = (kind: string, id: string) => `/decisions/${kind}/${id.split("/").map(encodeURIComponent).join("/")}`;
