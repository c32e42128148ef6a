// Hides secrets and mount flags in a plugin's messages. Plugins quote the commands that have
// failed, and everyone who can read the volume or the job sees those messages.
#pragma once

#include <set>
#include <string>

#include "engine/schema/csi.pb.h"

namespace drover::client {

class CsiRedaction {
public:
    CsiRedaction() = default;
    CsiRedaction(const schema::CsiVolume& volume, const schema::CsiAttachment& attachment);

    void hide(const schema::CSIMountOptions& options);
    [[nodiscard]] std::string apply(std::string_view message) const;

private:
    void hide(std::string_view value);

    std::set<std::string> values_;
};

}  // namespace drover::client
