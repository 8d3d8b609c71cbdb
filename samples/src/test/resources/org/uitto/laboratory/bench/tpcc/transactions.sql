-- The five transactions. Each locks its busiest row last, and the rows of one table in the order of their keys.
ALTER TABLE orders ADD PRIMARY KEY (w, d, o);
CREATE INDEX ON orders (w, d, c, o);

-- The number 0 selects the middle one of the customers with a last name.
CREATE FUNCTION choose_customer(in_w int, in_d int, in_c int, in_name int) RETURNS int LANGUAGE plpgsql STABLE AS $$
DECLARE
    namesakes int[];
    wanted text;
BEGIN
    IF in_c <> 0 THEN
        RETURN in_c;
    END IF;
    wanted := last_name(in_name);
    namesakes := ARRAY(SELECT c FROM customer WHERE (w, d, last) = (in_w, in_d, wanted) ORDER BY first);
    RETURN namesakes[(cardinality(namesakes) + 1) / 2];
END $$;

CREATE FUNCTION new_order(in_w int, in_d int, in_c int, in_count int, items int[], suppliers int[], quantities int[],
    OUT number int, OUT buyer text, OUT total bigint, OUT confirmed text) LANGUAGE plpgsql AS $$
DECLARE
    new_lines position_line[];
    all_local boolean;
    rebate int;
    taxes int;
BEGIN
    -- Only the last item can be unknown. This spares PostgreSQL the rollback.
    PERFORM FROM item WHERE i = items[in_count];
    IF NOT FOUND THEN
        RETURN;
    END IF;
    WITH wanted AS (
        SELECT DISTINCT ON (i) *
        FROM unnest(items[:in_count], suppliers[:in_count], quantities[:in_count]) AS given(i, supplier, taken)
        ORDER BY i),
    changed AS (
        UPDATE stock
        SET quantity = quantity - taken + CASE WHEN quantity - taken < 10 THEN 91 ELSE 0 END,
            year_to_date = year_to_date + taken,
            order_count = order_count + 1,
            remote_count = remote_count + (supplier <> in_w)::int
        FROM wanted JOIN item USING (i)
        WHERE (stock.w, stock.i) = (supplier, wanted.i)
        RETURNING stock.i, supplier, taken, taken * price AS amount, substr(infos, (in_d - 1) * 24 + 1, 24) AS info,
            name, quantity, item.data LIKE '%ORIGINAL%' AND stock.data LIKE '%ORIGINAL%' AS is_brand)
    SELECT array_agg((i, supplier, taken, amount, NULL, info)::position_line), bool_and(supplier = in_w), sum(amount),
        array_agg((name, quantity, is_brand, amount))::text
    INTO new_lines, all_local, total, confirmed FROM changed;
    SELECT last, discount, (SELECT tax FROM warehouse WHERE w = in_w) INTO buyer, rebate, taxes
    FROM customer WHERE (w, d, c) = (in_w, in_d, in_c);
    UPDATE district SET next_order = next_order + 1 WHERE (w, d) = (in_w, in_d)
    RETURNING next_order - 1, taxes + tax INTO number, taxes;
    all_local := insert_order(in_w, in_d, number, in_c, all_local, new_lines);
    total := total * (10000 - rebate) * (10000 + taxes) / 10000 / 10000;
END $$;

CREATE FUNCTION payment(in_w int, in_d int, home_w int, home_d int, in_c int, in_name int, in_amount int,
    OUT warehouse_address text, OUT district_address text, OUT payer record) LANGUAGE plpgsql AS $$
DECLARE
    chosen int := choose_customer(home_w, home_d, in_c, in_name);
    warehouse_name text;
    district_name text;
BEGIN
    UPDATE customer
    SET balance = balance - in_amount, year_to_date = year_to_date + in_amount, payment_count = payment_count + 1,
        data = CASE WHEN has_bad_credit THEN left(concat_ws(' ', w, d, c, in_w, in_d, in_amount, data), 500)
                    ELSE data END
    WHERE (w, d, c) = (home_w, home_d, chosen)
    RETURNING first, last, address, balance, CASE WHEN has_bad_credit THEN left(data, 200) END INTO payer;
    UPDATE district SET year_to_date = year_to_date + in_amount WHERE (w, d) = (in_w, in_d)
    RETURNING name, address INTO district_name, district_address;
    UPDATE warehouse SET year_to_date = year_to_date + in_amount WHERE w = in_w
    RETURNING name, address INTO warehouse_name, warehouse_address;
    INSERT INTO history
    VALUES (home_w, home_d, chosen, in_w, in_d, localtimestamp, in_amount, warehouse_name || '    ' || district_name);
END $$;

CREATE FUNCTION order_status(in_w int, in_d int, in_c int, in_name int, OUT buyer record, OUT latest record)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    chosen int := choose_customer(in_w, in_d, in_c, in_name);
BEGIN
    SELECT first, last, balance INTO buyer FROM customer WHERE (w, d, c) = (in_w, in_d, chosen);
    SELECT o, entered, carrier, lines INTO latest FROM whole_order WHERE (w, d, c) = (in_w, in_d, chosen)
    ORDER BY o DESC LIMIT 1;
END $$;

CREATE FUNCTION delivery(in_w int, in_carrier int) RETURNS int LANGUAGE plpgsql AS $$
DECLARE
    shipped record;
    shipped_count int := 0;
BEGIN
    -- Concurrent deliveries of one warehouse would choose the same orders.
    PERFORM pg_advisory_xact_lock(in_w);
    FOR each_d IN 1..10 LOOP
        shipped := deliver_oldest(in_w, each_d, in_carrier);
        UPDATE customer SET balance = balance + shipped.total, delivery_count = delivery_count + 1
        WHERE (w, d, c) = (in_w, each_d, shipped.buyer);
        shipped_count := shipped_count + FOUND::int;
    END LOOP;
    RETURN shipped_count;
END $$;

CREATE FUNCTION stock_level(in_w int, in_d int, threshold int) RETURNS int LANGUAGE plpgsql STABLE AS $$
DECLARE
    upcoming int := (SELECT next_order FROM district WHERE (w, d) = (in_w, in_d));
    ordered int[] := ARRAY(
        SELECT item FROM order_line WHERE (w, d) = (in_w, in_d) AND o >= upcoming - 20 AND o < upcoming);
BEGIN
    RETURN (SELECT count(*) FROM stock WHERE w = in_w AND i = ANY (ordered) AND quantity < threshold);
END $$;
