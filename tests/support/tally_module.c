/* A Redis module with its own data type. It stands in for the modules in the packages of packages.redis.io.
 *
 *     TALLY.SET key number    store an integer
 *     TALLY.GET key           return it, or nil
 *     TALLY.PEEK key          the same, but like FT.CONFIG of Search it exists only outside a Cluster
 *     FT.CREATE               return nil. As in Search, no ACL category of the server covers it
 *     SEARCH.CLUSTERSET       the same. In Search it is administrative, but has only the flag `readonly`
 *
 * The directive `tally-limit` (`tally.limit` before Redis 8.0) has no effect. Nor has `tally-threads`, which like
 * `search-threads` is immutable and exists only in a Cluster. With any argument, the module also saves state outside the
 * keys in RDB files, as Search does for its indexes.
 *
 * The declarations follow https://redis.io/docs/latest/develop/reference/modules/modules-api-ref/. The module uses no
 * library, so one build runs on every distribution.
 */

enum { OK, FAILED };
enum { READ = 1, WRITE = 2 };
enum { BEFORE_KEYS = 1, IMMUTABLE = 1, UNPREFIXED = 1 << 9, IN_CLUSTER = 1 << 5 };

static void *(*Alloc)(unsigned long);
static void (*Free)(void *);
static void (*SetModuleAttribs)(void *, const char *, int, int);
static int (*IsModuleNameBusy)(const char *);
static int (*CreateCommand)(void *, const char *, void *, const char *, int, int, int);
static void *(*CreateDataType)(void *, const char *, int, void *);
static int (*RegisterNumericConfig)(void *, const char *, long long, unsigned, long long, long long, void *, void *, void *, void *);
static int (*LoadConfigs)(void *);
static int (*GetContextFlags)(void *);
static void *(*OpenKey)(void *, void *, int);
static void (*CloseKey)(void *);
static void *(*ModuleTypeGetType)(void *);
static long long *(*ModuleTypeGetValue)(void *);
static int (*ModuleTypeSetValue)(void *, void *, void *);
static int (*StringToLongLong)(void *, long long *);
static int (*ReplicateVerbatim)(void *);
static int (*ReplyWithError)(void *, const char *);
static int (*ReplyWithLongLong)(void *, long long);
static int (*ReplyWithNull)(void *);
static void (*SaveSigned)(void *, long long);
static long long (*LoadSigned)(void *);
static void (*EmitAOF)(void *, const char *, const char *, ...);

static void *type;
static long long limit, threads;

static long long *create(long long number) {
    long long *value = Alloc(sizeof number);
    *value = number;
    return value;
}

static void *load(void *io, int encoding) { return create(LoadSigned(io)); }
static void save(void *io, long long *value) { SaveSigned(io, *value); }
static void rewrite(void *io, void *key, long long *value) { EmitAOF(io, "TALLY.SET", "sl", key, *value); }
static int load_state(void *io, int encoding, int when) { return LoadSigned(io) == 1 ? OK : FAILED; }
static void save_state(void *io, int when) { SaveSigned(io, 1); }
static long long get_limit(const char *name, long long *data) { return *data; }
static int ignore(void *context, void **words, int count) { return ReplyWithNull(context); }

static int set_limit(const char *name, long long value, long long *data, void *error) {
    *data = value;
    return OK;
}

static int set(void *context, void **words, int count) {
    long long number;
    if (count != 3 || StringToLongLong(words[2], &number) != OK)
        return ReplyWithError(context, "ERR expected a key and an integer");
    void *key = OpenKey(context, words[1], WRITE);
    ModuleTypeSetValue(key, type, create(number));
    CloseKey(key);
    ReplicateVerbatim(context);
    return ReplyWithLongLong(context, number);
}

static int get(void *context, void **words, int count) {
    if (count != 2)
        return ReplyWithError(context, "ERR expected a key");
    void *key = OpenKey(context, words[1], READ);
    long long *value = ModuleTypeGetType(key) == type ? ModuleTypeGetValue(key) : 0;
    CloseKey(key);
    return value ? ReplyWithLongLong(context, *value) : ReplyWithNull(context);
}

#define IMPORT(name) if (find("RedisModule_" #name, &name) != OK) return FAILED

int RedisModule_OnLoad(void **context, void **arguments, int count) {
    /* The first field of the context is the function that finds all others. */
    int (*find)(const char *, void *) = context[0];
    IMPORT(Alloc); IMPORT(Free); IMPORT(SetModuleAttribs); IMPORT(IsModuleNameBusy); IMPORT(CreateCommand);
    IMPORT(CreateDataType); IMPORT(RegisterNumericConfig); IMPORT(LoadConfigs); IMPORT(OpenKey); IMPORT(CloseKey);
    IMPORT(ModuleTypeGetType); IMPORT(ModuleTypeGetValue); IMPORT(ModuleTypeSetValue); IMPORT(StringToLongLong);
    IMPORT(ReplicateVerbatim); IMPORT(ReplyWithError); IMPORT(ReplyWithLongLong); IMPORT(ReplyWithNull);
    IMPORT(SaveSigned); IMPORT(LoadSigned); IMPORT(EmitAOF); IMPORT(GetContextFlags);
    if (IsModuleNameBusy("tally"))
        return FAILED;
    SetModuleAttribs(context, "tally", 1, 1);

    struct {
        unsigned long long version;
        void *load, *save, *rewrite, *measure, *digest, *release, *load_state, *save_state;
        int state_position;
    } methods = {2, load, save, rewrite, 0, 0, Free, load_state, count ? save_state : 0, BEFORE_KEYS};
    type = CreateDataType(context, "tallytype", 0, &methods);
    if (!type)
        return FAILED;
    if (RegisterNumericConfig(context, "tally-limit", 0, UNPREFIXED, 0, 1000, get_limit, set_limit, 0, &limit) != OK)
        RegisterNumericConfig(context, "limit", 0, 0, 0, 1000, get_limit, set_limit, 0, &limit);
    if (GetContextFlags(context) & IN_CLUSTER &&
        RegisterNumericConfig(context, "tally-threads", 1, IMMUTABLE | UNPREFIXED, 1, 9, get_limit, set_limit, 0, &threads))
        RegisterNumericConfig(context, "threads", 1, IMMUTABLE, 1, 9, get_limit, set_limit, 0, &threads);
    if (CreateCommand(context, "FT.CREATE", ignore, "write", 0, 0, 0) ||
        CreateCommand(context, "search.CLUSTERSET", ignore, "readonly", 0, 0, 0))
        return FAILED;
    if (!(GetContextFlags(context) & IN_CLUSTER) && CreateCommand(context, "tally.peek", get, "readonly", 1, 1, 1))
        return FAILED;
    return LoadConfigs(context) || CreateCommand(context, "tally.set", set, "write", 1, 1, 1) ||
           CreateCommand(context, "tally.get", get, "readonly", 1, 1, 1);
}
