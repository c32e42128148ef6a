// Compiles Asio once for the whole project. No code of ours belongs here.
#include <boost/asio/impl/src.hpp>
