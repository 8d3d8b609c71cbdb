-- Orders in the specification's three tables.
CREATE TABLE orders AS SELECT w, d, o, c, entered, carrier, line_count, is_local FROM initial_order;
CREATE TABLE new_orders AS SELECT w, d, o FROM initial_order WHERE carrier IS NULL;
CREATE TABLE order_line AS SELECT w, d, o, line.* FROM initial_order, unnest(lines) WITH ORDINALITY line;
ALTER TABLE new_orders ADD PRIMARY KEY (w, d, o);
ALTER TABLE order_line ADD PRIMARY KEY (w, d, o, ordinality);

CREATE FUNCTION insert_order(in_w int, in_d int, in_o int, in_c int, in_local boolean, in_lines position_line[])
RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
    WITH head AS (INSERT INTO orders
                  VALUES (in_w, in_d, in_o, in_c, localtimestamp, NULL, cardinality(in_lines), in_local)),
         queued AS (INSERT INTO new_orders VALUES (in_w, in_d, in_o))
    INSERT INTO order_line SELECT in_w, in_d, in_o, line.* FROM unnest(in_lines) WITH ORDINALITY line;
    RETURN true;
END $$;

CREATE FUNCTION deliver_oldest(in_w int, in_d int, in_carrier int, OUT buyer int, OUT total bigint)
LANGUAGE plpgsql AS $$
DECLARE
    oldest int;
BEGIN
    DELETE FROM new_orders
    WHERE (w, d, o) = (in_w, in_d, (SELECT min(o) FROM new_orders WHERE (w, d) = (in_w, in_d)))
    RETURNING o INTO oldest;
    UPDATE orders SET carrier = in_carrier WHERE (w, d, o) = (in_w, in_d, oldest) RETURNING c INTO buyer;
    WITH changed AS (UPDATE order_line SET delivered = localtimestamp WHERE (w, d, o) = (in_w, in_d, oldest)
                     RETURNING amount)
    SELECT sum(amount) INTO total FROM changed;
END $$;

CREATE VIEW whole_order AS
    SELECT *, ARRAY(SELECT (item, supplier, quantity, amount, delivered, info)::position_line FROM order_line l
                    WHERE (l.w, l.d, l.o) = (orders.w, orders.d, orders.o)) AS lines
    FROM orders;
