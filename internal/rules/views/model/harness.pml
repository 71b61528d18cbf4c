/*
 * What all models share with the test that runs them. Bounds, the mutant and the target are
 * numbers in environment variables, so that one compiled verifier serves many searches.
 */

c_decl {
  static int setting(const char *name) { const char *text = getenv(name); return text ? atoi(text) : 0; }
}

hidden byte mutant; /* the rule that is broken on purpose; 0: none */
hidden byte target; /* the only property or goal that is checked; 0: all properties */

#define broken(name) (mutant == name)

inline read_settings() {
  c_code { mutant = setting("mutant"); target = setting("target"); }
}

/* These are macros because Spin limits the length of an inline's arguments. */
#define stop_if(number, condition) if :: (condition) -> printf("found %d\n", number); assert(false) :: else fi

/* A property must hold in every state. */
#define require(property, condition) stop_if(property, (target == 0 || target == property) && !(condition))

/* A goal must hold in some state, or the search proves less than it seems to. */
#define reach(goal, condition) stop_if(goal, target == goal && (condition))

/* Spin allows no jump into or out of a d_step, hence the skip here and after some loops. */
#define choose(variable, from, to) variable = from; do :: variable < (to) -> variable++ :: break od; skip
