import { Link } from '@tanstack/react-router';

/** The first column of a table of products. */
export const productLink = {
  label: 'Product',
  wrap: true,
  cell: ({ id, name }: { id: string; name: string }) => (
    <Link to="/products/$id" params={{ id }}>
      {name}
    </Link>
  ),
};
