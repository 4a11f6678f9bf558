// Boost.JSON's compiled part, which Debian's package of headers leaves to its users.
#include <boost/json/src.hpp>
