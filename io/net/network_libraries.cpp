// Beast, compiled once for the whole house. Nothing of ours belongs in here.
#include <boost/beast/src.hpp>
