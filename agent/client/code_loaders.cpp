#include "agent/client/code_loaders.hpp"

#include <re2/re2.h>

namespace drover::agent {

bool loads_code(std::string_view variable) {
    static const RE2 names{
        "PATH|HOME|ENV|IFS|PS4|SHELL|SHELLOPTS|CDPATH|ZDOTDIR|CLASSPATH|EDITOR|VISUAL|"
        "PAGER|BROWSER|LOCPATH|NLSPATH|GOFLAGS|GOROOT|GOTOOLCHAIN|AWKPATH|AWKLIBPATH|"
        "KUBECONFIG|AWS_CONFIG_FILE|AWS_SHARED_CREDENTIALS_FILE|AWS_PAGER|VAULT_CONFIG_PATH|"
        "GNUPGHOME|WGETRC|CURL_HOME|KRB5_CONFIG"};
    static const RE2 prefixes{
        "^(LD_|DYLD_|BASH|GCONV_|GLIBC_|OPENSSL_|XDG_|PYTHON|PERL|RUBY|GEM_|BUNDLE_|"
        "JAVA_|_JAVA_|JDK_|NODE_OPTIONS|NODE_PATH|NPM_CONFIG_|npm_config_|DENO_|BUN_|"
        "DOTNET_|COMPlus_|CORECLR_|COR_|MONO_|PSMODULE|PSModule|LUA_|PHP|TCL|R_PROFILE|"
        "R_LIBS|R_HOME|R_ENVIRON|JULIA_|ERL_|ELIXIR_|GIT_SSH|GIT_EXEC_PATH|GIT_ASKPASS|"
        "GIT_CONFIG|GIT_PROXY_COMMAND|GIT_EXTERNAL_DIFF|GIT_PAGER|GIT_EDITOR|"
        "GIT_SEQUENCE_EDITOR|GIT_TEMPLATE_DIR|GIT_DIR|GIT_COMMON_DIR|GIT_ALLOW_PROTOCOL|"
        "GIT_TRACE|SSH_ASKPASS|SUDO_ASKPASS|LESSOPEN|LESSCLOSE|CLOUDSDK_PYTHON)"};
    const re2::StringPiece text{variable.data(), variable.size()};
    return RE2::FullMatch(text, names) || RE2::PartialMatch(text, prefixes);
}

}  // namespace drover::agent
