/* An empty citus_columnar extension, so that installing and updating it can be tested. */
\echo Use "CREATE EXTENSION citus_columnar" to load this file. \quit
CREATE SCHEMA columnar;
