// The functions of Boost.Asio that are not templates, compiled once for all of Lockstep.
#include "net/asio.hpp"

#ifdef BOOST_ASIO_SEPARATE_COMPILATION
#include <boost/asio/impl/src.hpp>
#endif
