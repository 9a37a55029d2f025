// `lockstepctl files …`.
#include "node/cmd/lockstepctl/words.hpp"

namespace lockstep::ctl {
namespace {

using command_line::within;

using FilesAct = int (*)(const Common&, const FilesWords&);

Word at_member(const char* name, const char* what, const Common& common, FilesAct act,
               void (*declare)(Word&, FilesWords&) = nullptr) {
  Word word(name, what);
  auto& words = word.keep<FilesWords>();
  if (declare != nullptr) declare(word, words);
  word.flag("--at ID", within(words.at, 1, 1000),
            "Member to use (default: the first server that responds)");
  asks_servers(word, common, [&common, &words, act] { return act(common, words); });
  return word;
}

void declare_search(Word& word, FilesWords& words) {
  word.argument("TEXT", words.text, "File name, or words from the name with --words");
  word.flag("--words", words.by_words, "Find files whose names contain all the words in TEXT");
  word.flag("--everywhere", words.everywhere,
            "Search other members even if the file is local, and wait for all results");
  word.flag("--ttl N", within(words.ttl, 1, 255), "Maximum number of hops");
}

void declare_fetch(Word& word, FilesWords& words) {
  word.argument("NAME", words.text, "Name of the file to fetch");
}

void declare_cancel(Word& word, FilesWords& words) {
  word.argument("NAME", words.text, "Name of the file, as it was given to fetch");
}

}  // namespace

Word files_word(const Common& common) {
  Word files("files", "Search, fetch and list shared files through one member");
  files.words = {
      at_member("directory", "List the peers that the member knows and whether they are online",
                common, files_directory),
      at_member("logout",
                "Take the member out of the search network until the next login or restart", common,
                files_logout),
      at_member("login", "Return the member to the search network", common, files_login),
      at_member("list", "List the files that the member offers", common, files_list),
      at_member("index", "Rescan the member's shared directory", common, files_index),
      at_member("search", "Find the members that have a file", common, files_search,
                declare_search),
      at_member("fetch", "Download a file to the member and wait until it is complete", common,
                files_fetch, declare_fetch),
      at_member("cancel", "Stop a fetch and delete its partial file", common, files_cancel,
                declare_cancel)};
  return files;
}

}  // namespace lockstep::ctl
