// See migration_token.hpp. The payload of a check is the allocation id, the token and the node id.
#include "agent/streams/migration_token.hpp"

#include "agent/crypto/digests.hpp"
#include "engine/schema/request.pb.h"

namespace drover::agent {

std::string migration_token(const std::string& node_secret, const Uuid& allocation) {
    return login::hmac_of(EVP_sha256(), node_secret, "the data of " + allocation.text());
}

std::shared_ptr<schema::Request> migration_token_check(const std::string& node_id,
                                                       const Uuid& allocation,
                                                       const std::string& proof) {
    auto request = std::make_shared<schema::Request>();
    request->mutable_host_call()->set_name(migration_token_call);
    request->mutable_host_call()->set_payload(allocation.raw() + proof + node_id);
    return request;
}

}  // namespace drover::agent
