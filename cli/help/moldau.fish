# Completion of moldau for fish. To load it: moldau completion fish | source

function __moldau_complete
    set -l words (commandline --current-process --tokenize --cut-at-cursor | string replace -r '^~/' "$HOME/")
    set -l token (commandline --current-token --cut-at-cursor)
    set -l typed (string unescape -- "$token")
    set -l lines ($words[1] __complete $words[2..] "$typed" 2>/dev/null)

    if set -q lines[2]
        printf '%s\n' $lines[2..]
    else if test "$lines[1]" = files
        # For a command without completions, fish offers files.
        complete --do-complete "__moldau_no_such_command $token"
    else if test "$lines[1]" = directories
        __fish_complete_directories "$token"
    end
end

complete --command moldau --erase
complete --command moldau --no-files --arguments '(__moldau_complete)'
