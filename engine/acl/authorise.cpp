// See authorise.hpp.
#include "engine/acl/authorise.hpp"

namespace drover::acl {

Result<void> authorise(Right, const schema::Request&, const state::StateView&) { return {}; }

}  // namespace drover::acl
