-- Selects the numbers of the violated conditions, as ConsistencyChecker does for Uitto.
WITH per_order AS (
    SELECT w, d, o, c, carrier, line_count, n.o IS NOT NULL AS is_new, coalesce(l.stored, 0) AS stored,
        l.delivered_count, l.delivered_amount, l.quantity
    FROM orders LEFT JOIN new_orders n USING (w, d, o)
        LEFT JOIN (SELECT w, d, o, count(*) AS stored, count(delivered) AS delivered_count, sum(quantity) AS quantity,
                       sum(amount) FILTER (WHERE delivered IS NOT NULL) AS delivered_amount
                   FROM order_line GROUP BY w, d, o) l USING (w, d, o)),
per_district AS (
    SELECT * FROM district
        JOIN (SELECT w, d, max(o) AS last_order, count(*) AS order_count, sum(line_count - stored) AS missing_lines
              FROM per_order GROUP BY w, d) o USING (w, d)
        LEFT JOIN (SELECT w, d, min(o) AS first_new, max(o) AS last_new, count(*) AS new_count
                   FROM new_orders GROUP BY w, d) n USING (w, d)
        JOIN (SELECT w, d, sum(amount) AS received FROM history GROUP BY w, d) h USING (w, d)
        JOIN (SELECT w, d, sum(delivery_count) AS deliveries FROM customer GROUP BY w, d) c USING (w, d)),
per_warehouse AS (
    SELECT * FROM warehouse
        JOIN (SELECT w, sum(year_to_date) AS of_districts, sum(received) AS received
              FROM per_district GROUP BY w) d USING (w)),
per_customer AS (
    SELECT balance, year_to_date, coalesce(delivered, 0) AS delivered, paid FROM customer
        JOIN (SELECT w, d, c, sum(delivered_amount) AS delivered FROM per_order GROUP BY w, d, c) o USING (w, d, c)
        JOIN (SELECT customer_w AS w, customer_d AS d, c, sum(amount) AS paid FROM history GROUP BY 1, 2, 3) h
            USING (w, d, c))
SELECT 1 FROM per_warehouse WHERE year_to_date <> of_districts
UNION SELECT 2 FROM per_district WHERE next_order - 1 <> last_order OR last_order <> last_new
UNION SELECT 3 FROM per_district WHERE last_new - first_new + 1 <> new_count
UNION SELECT 4 FROM per_district WHERE missing_lines <> 0
UNION SELECT 5 FROM per_order WHERE (carrier IS NULL) <> is_new
UNION SELECT 6 FROM per_order WHERE line_count <> stored
UNION SELECT 7 FROM per_order WHERE delivered_count <> CASE WHEN carrier IS NULL THEN 0 ELSE stored END
UNION SELECT 8 FROM per_warehouse WHERE year_to_date <> received
UNION SELECT 9 FROM per_district WHERE year_to_date <> received
UNION SELECT 10 FROM per_customer WHERE balance <> delivered - paid
UNION SELECT 11 FROM per_district WHERE order_count - coalesce(new_count, 0) <> :delivered_orders + deliveries
UNION SELECT 12 FROM per_customer WHERE balance + year_to_date <> delivered
UNION SELECT 13 WHERE (SELECT sum(year_to_date) FROM stock)
    <> (SELECT coalesce(sum(quantity), 0) FROM per_order WHERE o > :customers)
ORDER BY 1;
